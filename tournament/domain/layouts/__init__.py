"""The layouts of a course: the shipped ones, and those that its instructors add."""
