"""The results that every installation of this version should get. `make expected` updates them."""

IMAGE = "ed3882918d5370316a05dea7a6d365ae5242ecdba3db13f4cc865c7fcd907251"
"""The SHA-256 of the runtime image without numpy."""
DEMO_FINGERPRINT = "80bfb20886d163c143f5b60579fb73106e43225179c9724dcfd88e09121ab2e5"
"""The fingerprint that `make demo` prints."""
