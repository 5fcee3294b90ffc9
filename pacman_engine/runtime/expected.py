"""The results that every installation of this version should get. `make expected` updates them."""

IMAGE = "1b3488c1b25c08c9a2b6f51c94622d4cc889ec693dfe61ae02802dae7173bf76"
"""The SHA-256 of the runtime image without numpy."""
DEMO_FINGERPRINT = "51f23a5dad808c39c2e4629b0a5ecdfa48efa98f74f17f4fc3aa00ed138a2cdc"
"""The fingerprint that `make demo` prints."""
