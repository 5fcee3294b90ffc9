"""The results that every installation of this version should get. `make expected` updates them."""

IMAGE = "3f4a0d6aef1ab40e3f4ce7dac507e010956143977d5d3c9a584a66281f15520c"
"""The SHA-256 of the runtime image without numpy."""
DEMO_FINGERPRINT = "80143c2142acff877513229e863bf77a99853409622b36a52fe58f589087022d"
"""The fingerprint that `make demo` prints."""
