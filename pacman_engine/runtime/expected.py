"""The results that every installation of this version should get. `make expected` updates them."""

IMAGE = "25fcaa7d3827bde563cd006fbb2241048f536bd0db0f8f727f58014f25dbba40"
"""The SHA-256 of the runtime image without numpy."""
DEMO_FINGERPRINT = "78e2cab699e641a87033510ae04e6568423fa03ae9a4d3824ad6e2430a16f5a4"
"""The fingerprint that `make demo` prints."""
