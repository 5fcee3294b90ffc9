"""Grades calculated from tournament results, and their export to learning platforms.

Start with `rules`, which decides every grade. `calculation` derives grades from the teams'
`results`, and `calculated` stores them. `comparison` previews a release, and `services` makes it.
`grading_services`, `override_services` and `manual` save what staff enter. `gradebook` adds the
weighted total, and `platform_export` fills in a file from a platform such as Canvas or Moodle.
"""
