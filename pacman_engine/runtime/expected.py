"""The results that every installation of this version should get. `make expected` updates them."""

IMAGE = "57f616c0aa95ee0ad0a7714979509bf0bb33b5acce7a7b9af57f0220be84c355"
"""The SHA-256 of the runtime image without numpy."""
DEMO_FINGERPRINT = "290b8959c93eae8f614f9828b3ea63345c266f03bd739407dd9b9fb6c3213d33"
"""The fingerprint that `make demo` prints."""
