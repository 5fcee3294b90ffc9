"""The results that every installation of this version should get. `make expected` updates them."""

IMAGE = "3340c6baff5c63740febd1721caadec555a90bb9bdc88b2d5f5dc0d3af794e51"
"""The SHA-256 of the runtime image without numpy."""
DEMO_FINGERPRINT = "2d293338c0cb458d08d6d682c6a7a76be779e0251414e4dc656db2535a158884"
"""The fingerprint that `make demo` prints."""
