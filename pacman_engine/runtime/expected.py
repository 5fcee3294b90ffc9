"""The results that every installation of this version should get. `make expected` updates them."""

IMAGE = "c7900f53f181e84b84c835753bb940d2748ae4cb3c6a41a40cef3156121c271d"
"""The SHA-256 of the runtime image without numpy."""
DEMO_FINGERPRINT = "1b0f96ae2927fd23e327794462f88d69f6bcdc4eb89071820c5414fee25e56db"
"""The fingerprint that `make demo` prints."""
