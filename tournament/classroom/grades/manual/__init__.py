"""Manual gradings, whose grades staff type or import. Each grade is stored as an override.

`sheet` reads a file, and `layout` finds its header and the columns that name people. `columns`
chooses the marks and the comments, and `scale` the maximum that the marks are out of. `recipients`
finds the students of each row, `import_plan` lists what an import would do, and `services` saves
the grading and its grades. The pages say *manual column*.
"""
