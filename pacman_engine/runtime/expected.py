"""The results that every installation of this version should get. `make expected` updates them."""

IMAGE = "e1f260e0daa56f2a46f9c501884d69068a7198522382f26dd91e945344219aad"
"""The SHA-256 of the runtime image without numpy."""
DEMO_FINGERPRINT = "dbc69cbd7b687c351c533177d082bd3994f99d80ebe85a170f605f97fd730e4b"
"""The fingerprint that `make demo` prints."""
