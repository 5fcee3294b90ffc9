"""The results that every installation of this version should get. `make expected` updates them."""

IMAGE = "2dc0abae16e5939de078d0397d57e3d61539ff79774581a2de99cafb5c1d4781"
"""The SHA-256 of the runtime image without numpy."""
DEMO_FINGERPRINT = "b7c92b30010a3264084391806514ac579d23e1f9d7f8b5881d779f5cb276815e"
"""The fingerprint that `make demo` prints."""
