"""Export of grades into the files of learning platforms such as Canvas and Moodle.

Start with `export`. `sheet` reads and writes a platform's file, `matching` finds its students and
columns (`participants` if a worksheet is anonymous), and `fill` assigns a grade to each row.
"""
