"""What every request is held to: when it came, how many slow ones at a time."""
