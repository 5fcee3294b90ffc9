"""The results that every installation of this version should get. `make expected` updates them."""

IMAGE = "aa48982c629f573f275e9b8b53fe42d7f5ce60b7d749bfc5b40dd25b6c40e155"
"""The SHA-256 of the runtime image without numpy."""
DEMO_FINGERPRINT = "ffc9589189a7edc1ab2039fac0b7bfc8d98541a0f146d0a5e961acf5ce0cde41"
"""The fingerprint that `make demo` prints."""
