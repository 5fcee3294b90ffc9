"""The results that every installation of this version should get. `make expected` updates them."""

IMAGE = "f522ca93357d0490e814e70180154b1b7971f4c9dde5c3cbe212658259d4f194"
"""The SHA-256 of the runtime image without numpy."""
DEMO_FINGERPRINT = "ad7d59d12dfa89ed5e0b160084c3efa4af3e759cf0718d3748df0c0c732aa63a"
"""The fingerprint that `make demo` prints."""
