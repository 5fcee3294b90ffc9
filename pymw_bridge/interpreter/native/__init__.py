"""The native jail: runs untrusted Python code in an isolated Linux process.

The isolation layers are namespaces, resource limits, a separate user, Landlock and seccomp. Start
with `client`, the parent's side, and `jail_main`, the jailed process's side.
"""
