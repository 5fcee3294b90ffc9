"""Export of grades into the files of learning platforms such as Canvas and Moodle.

Start with `export`. `sheet` reads and writes a file, with a subclass for each platform in
`platforms`. `matching` finds the file's students and columns (`participants` if a worksheet is
anonymous), and `fill` assigns a grade to each row.
"""
