"""The results that every installation of this version should get. `make expected` updates them."""

IMAGE = "126c13a13534c6a0bc63ec03f708ccb9ba5cb341a7c3b6b43a6e7a72eb1d2289"
"""The SHA-256 of the runtime image without numpy."""
DEMO_FINGERPRINT = "02959a14a4d40770bee2b88afe27b61cdedab8887951cc98a54e196e05896946"
"""The fingerprint that `make demo` prints."""
