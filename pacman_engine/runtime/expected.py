"""The results that every installation of this version should get. `make expected` updates them."""

IMAGE = "2b616698b0c826fc87e1dea5c90c2a5f284b238f6e50510f59a7d5438972543d"
"""The SHA-256 of the runtime image without numpy."""
DEMO_FINGERPRINT = "82b816bd71895a6d055930c4bca6179c62f37fbbb0ed8cfc63f95d876075d20b"
"""The fingerprint that `make demo` prints."""
