"""A course's plan, which the next course can copy: tournaments, marks, gradings and weights."""
