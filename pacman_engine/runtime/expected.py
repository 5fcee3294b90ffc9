"""The results that every installation of this version should get. `make expected` updates them."""

IMAGE = "0431ae7bf49144a23c484d9da26272b02e1e11c245aa02328a9373b16f3ac3b8"
"""The SHA-256 of the runtime image without numpy."""
DEMO_FINGERPRINT = "826aab726aa5568762ed07f61ea8d77c40eac6733c449c58c0b53f8507cba3e3"
"""The fingerprint that `make demo` prints."""
