"""Sends functions as source code to workers that cannot import them, such as those in `__main__`.

Start with `shipment`, which decides what each kind of worker receives. `bundle` collects a
function's source code and its dependencies.
"""
