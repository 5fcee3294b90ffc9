"""Import of class rosters from the files that registrars and learning platforms export.

`classroom.tables` reads the file, and `row_parser` extracts the people. `import_plan` then compares
them with the course, and `services` saves the changes.
"""
