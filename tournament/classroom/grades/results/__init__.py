"""Teams' marks in a tournament, before they become grades. Start with `team_marks`."""
