"""The page on which instructors manage all extensions and accommodations of a course."""
