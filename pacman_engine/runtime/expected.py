"""The results that every installation of this version should get. `make expected` updates them."""

IMAGE = "5a0f90ec8b5d5475bcb25a6a20a9bdebc922bced15bbb5336ce35743154ba49d"
"""The SHA-256 of the runtime image without numpy."""
DEMO_FINGERPRINT = "40bc57c2890b630b323f9c057f8508aac0d781fbbd489cd40c3d0ace08176ae8"
"""The fingerprint that `make demo` prints."""
