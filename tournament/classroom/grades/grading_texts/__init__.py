"""Descriptions of a grading, and warnings about results that its tournament cannot supply."""
