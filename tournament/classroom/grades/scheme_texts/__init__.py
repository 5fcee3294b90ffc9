"""Descriptions of a scheme, and warnings about results that its tournament cannot supply."""
