"""The released grades beside those that a release would give. Start with `unreleased`."""
