"""Reading tables of people, and finding those people in a course.

Rosters, marks, submissions, grade files and LTI all use this package. `table_reader` parses a file,
`column_detection` classifies its columns, and `person_index` finds people. A search returns every
candidate. Each import decides what to do if there are several, and can ask the user through
`import_questions`.
"""
