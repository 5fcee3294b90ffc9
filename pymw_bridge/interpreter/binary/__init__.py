"""Reads and edits the WebAssembly binary format, as far as finishing a runtime image requires.

Start with `linked_image`, which finds the libraries and the memory snapshot in an image.
"""
