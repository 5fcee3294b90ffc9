"""The results that every installation of this version should get. `make expected` updates them."""

IMAGE = "5f1a594c8453f2eef5bd926b5aedb5bf5ae52c6a90ca0f9a92c8924c9d43ebbd"
"""The SHA-256 of the runtime image without numpy."""
DEMO_FINGERPRINT = "5bc27226bd171a1752475e27c4f3dd12f2210658a14cfef9892133dc260de536"
"""The fingerprint that `make demo` prints."""
