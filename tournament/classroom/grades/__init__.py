"""Grades calculated from tournament results, and their export to learning platforms.

Start with `rules`, which decides every grade. `calculation` turns the teams' `results` into its
input, `calculated` stores that input, and `services` releases what `comparison` shows.
`grading_services`, `override_services` and `manual` save what staff enter. `gradebook` adds the
weighted total, and
`platform_export` fills in a file from a platform such as Canvas or Moodle.
"""
