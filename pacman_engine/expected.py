"""The results that every installation of this version should get. `make expected` updates them."""

IMAGE = "e7a406f81da2ba3caab5c4779826f362a37abeef878c66f3d5947bf423401796"
"""The SHA-256 of the runtime image without numpy."""
DEMO_FINGERPRINT = "cf1b7d048e633ccd4db03db9f196161665c67b1965afa7549d02f11edf30cb59"
"""The fingerprint that `make demo` prints."""
