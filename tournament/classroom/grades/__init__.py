"""Grades calculated from tournament results, and their export to learning platforms.

Start with `calculation`, which applies a grading scheme, and `services`, which publishes the
grades. `export` fills in a gradebook file from a platform such as Canvas or Moodle.
"""
