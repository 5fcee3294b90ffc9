"""Import of class rosters from the files that registrars and learning platforms export.

Read the modules in the order of an import. `table_reader` parses the file, `column_detection`
classifies its columns, and `row_parser` extracts the people. `import_plan` then compares them with
the course, and `services` saves the changes. `person_index` finds people by their identifiers, also
for the submission import and the grade export. The import of marks reads its tables and the people
in their rows with these modules too.
"""
