"""The *Game* page, on which instructors set the course's rules, limits, layouts and library."""
