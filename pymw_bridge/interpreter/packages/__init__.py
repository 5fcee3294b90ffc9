"""Cross-compiles Python packages from PyPI for the sandbox's WebAssembly interpreter.

Start with `numpy`, which builds numpy; the other modules provide the toolchain. All source files in
this package are part of the build's cache key, so editing one causes a rebuild.
"""
