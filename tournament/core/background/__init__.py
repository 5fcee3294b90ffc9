"""Background work as rows, and who does it."""
