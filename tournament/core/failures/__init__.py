"""Classification and reporting of the errors that a long-running process must survive.

Start with `blame`, which decides whether a job, a lab machine or the site caused an error.
`outages` reports the site's errors once, and `duty` isolates recurring actions' failures.
"""
