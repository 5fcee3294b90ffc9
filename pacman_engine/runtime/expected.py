"""The results that every installation of this version should get. `make expected` updates them."""

IMAGE = "539f30c89556e0db844bc724bc53c2cd07d4854414f3652824397e9be9e666c4"
"""The SHA-256 of the runtime image without numpy."""
DEMO_FINGERPRINT = "ad2f746171557de7eb880fa7c26bba79d3b78385395e6e3c31fb5901dbc09de1"
"""The fingerprint that `make demo` prints."""
