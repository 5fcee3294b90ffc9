"""Code that runs inside a sandboxed guest and emulates an operating system for untrusted code.

Start with `program`, the guest's main program, and `bootstrap`, which installs the emulation.
Modules that exist only in a guest (`wit_world`) are imported late, so that the rest of this package
can be tested outside the sandbox.
"""
