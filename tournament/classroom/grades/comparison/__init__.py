"""Comparing released grades with those that a new release would give. Start with `unreleased`."""
