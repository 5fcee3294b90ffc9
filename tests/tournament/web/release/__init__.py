"""Tests for the Release page."""
