"""The results that every installation of this version should get. `make expected` updates them."""

IMAGE = "4ab0eda6ed6c64bd299f2fa18c5df325cf7365924b1ab337549627371b88c2fa"
"""The SHA-256 of the runtime image without numpy."""
DEMO_FINGERPRINT = "068dbc064c8600f8ded4126bf2fe4ae81058e71c87690f4d4ddb42a2d0ac8b34"
"""The fingerprint that `make demo` prints."""
