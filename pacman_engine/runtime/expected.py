"""The results that every installation of this version should get. `make expected` updates them."""

IMAGE = "a453007ec298780d4b6f53ca627fc6b5c3e8f97f528ab39a81a991a6260e10f2"
"""The SHA-256 of the runtime image without numpy."""
DEMO_FINGERPRINT = "295f326668f63b1afc568c573988fea441e81533b4b56986b1cbd911f6777076"
"""The fingerprint that `make demo` prints."""
