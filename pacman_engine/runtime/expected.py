"""The results that every installation of this version should get. `make expected` updates them."""

IMAGE = "1b482adca24ea94c65065b5de9ad2d5590444abdba3a9cd763ad6e4ad2468bc4"
"""The SHA-256 of the runtime image without numpy."""
DEMO_FINGERPRINT = "9b87865b21c07def23ac421c033e66945bb26f3a0cd7698a50f97f1cac3ffa73"
"""The fingerprint that `make demo` prints."""
