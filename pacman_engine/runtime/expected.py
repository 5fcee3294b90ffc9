"""The results that every installation of this version should get. `make expected` updates them."""

IMAGE = "f5dbb5fdaf60fe0a154a1620af44ad5f736b0c13be1677f17f80c0cb635ad42b"
"""The SHA-256 of the runtime image without numpy."""
DEMO_FINGERPRINT = "2bc07607f48003c207d696c9d163dbe1e93b1f1877f4c3d21205c238f123abc6"
"""The fingerprint that `make demo` prints."""
