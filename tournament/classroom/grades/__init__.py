"""Grades calculated from tournament results, and their export to learning platforms.

Start with `calculation`, which applies a scheme of `classroom.marks` to a column's results, and
`services`, which publishes the grades. `schemes` edits the schemes, and `calculated` keeps their
stored grades current. `gradebook` combines all schemes into one table with a weighted total.
`platform_export` fills in a file from a platform such as Canvas or Moodle.
"""
