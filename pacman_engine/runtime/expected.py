"""The results that every installation of this version should get. `make expected` updates them."""

IMAGE = "df50b054e99d37583eefcab3fc9082cfef133e15b0807c56e129dc09da0f2528"
"""The SHA-256 of the runtime image without numpy."""
DEMO_FINGERPRINT = "e9a82f0e0f6c2d834c95579ad5d1bae4bbbc0a24f4e7a1606f4ef8f9783099b6"
"""The fingerprint that `make demo` prints."""
