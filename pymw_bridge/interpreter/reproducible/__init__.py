"""Makes a runtime image depend only on its recipe, so that every build gives the same file.

An image is a snapshot of the interpreter's memory, so whatever the interpreter reads during the
build can end up in it. componentize-py gives the interpreter the real clock, real randomness and
real folders, and has no option to turn them off.

- `startup` fixes the hash seed, and installs `guest/build_imports.py` before the first import.
- `snapshot` erases what the C libraries read before that.
- `stripping` removes comments and docstrings, so that rewording them does not change the image.
- `windows_builder` removes the differences between the builders for Windows and Linux.
"""
