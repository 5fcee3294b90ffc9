"""Manual columns, whose grades staff type or import. Each grade is stored as an override.

`sheet` reads a file, `students` finds the student of each row, `import_plan` checks the rows, and
`services` saves the column and its grades.
"""
