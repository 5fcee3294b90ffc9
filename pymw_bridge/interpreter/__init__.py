"""A deterministic sandbox for untrusted Python code: CPython compiled to WebAssembly.

A guest (one sandboxed instance) can call only a few pure host functions, so it has no access to the
host's files, network, processes or environment. Its clock counts executed instructions (fuel), so
its results depend only on its input. Start with `wasm`, which runs guests, and `recipe`, which
defines their images. `native` is an alternative sandbox for Linux processes.
"""
