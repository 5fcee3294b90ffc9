"""Tests of the `backup` and `restore` commands."""
