"""What each team earned in a tournament, before it becomes a grade. Start with `team_marks`."""
