"""Runs PyMW functions that are sent as source code, inside the WebAssembly sandbox.

Start with `run.run_function`. The modules `guest` and `program` run inside the sandbox.
"""
