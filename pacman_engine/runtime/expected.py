"""The results that every installation of this version should get. `make expected` updates them."""

IMAGE = "8a34159d3c6f6bec67c0ca0c3db1eaf7ac1e0b8ad7d0595398eab1cd906b5fe7"
"""The SHA-256 of the runtime image without numpy."""
DEMO_FINGERPRINT = "b0b54783c020f437171e730690486ed5475ea86b5c0e1bccdb99eaf42548f116"
"""The fingerprint that `make demo` prints."""
