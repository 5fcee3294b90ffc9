"""The results that every installation of this version should get. `make expected` updates them."""

IMAGE = "e0368de444e9cb832f33586461b53dce9afb790148b93df731ffa6ca5d74bf75"
"""The SHA-256 of the runtime image without numpy."""
DEMO_FINGERPRINT = "0363ce0b355be62f0651353dad7511f1ccb1ef4c590aa427cd3e739d86477ee9"
"""The fingerprint that `make demo` prints."""
