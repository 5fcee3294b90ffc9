"""Tests that each sandbox backend stops the attacks that untrusted agent code may attempt."""
