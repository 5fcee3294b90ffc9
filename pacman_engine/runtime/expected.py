"""The results that every installation of this version should get. `make expected` updates them."""

IMAGE = "7d2b14aac7ab1751954e07a8676f236652d6084463f376a89eadd60287436c99"
"""The SHA-256 of the runtime image without numpy."""
DEMO_FINGERPRINT = "d270a98d409d20e1de5836a5cd26466fa76c9a39f3563fae9efe5ac3a3eace8b"
"""The fingerprint that `make demo` prints."""
