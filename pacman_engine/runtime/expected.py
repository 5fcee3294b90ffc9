"""The results that every installation of this version should get. `make expected` updates them."""

IMAGE = "21a0304f3737d9598cbad1b18a3243beedfccc65d9a6a74a5b9f5003ac84de80"
"""The SHA-256 of the runtime image without numpy."""
DEMO_FINGERPRINT = "10122fcb64679728f4aaa6227372fec220cdf7bfbc6f52ca6f444109c04db2bb"
"""The fingerprint that `make demo` prints."""
