"""Matches in the browser of a visitor: the page Play, and what proves a match there."""
