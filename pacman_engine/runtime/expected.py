"""The results that every installation of this version should get. `make expected` updates them."""

IMAGE = "802fbccf8bba4b017fdf68a77ad3ae37a9fd70e41941f3479371161ca1a19d25"
"""The SHA-256 of the runtime image without numpy."""
DEMO_FINGERPRINT = "90c4940293e3bbb3d589d1750a46ee68100b3fc6b9c043e12d2e3125a0164be0"
"""The fingerprint that `make demo` prints."""
