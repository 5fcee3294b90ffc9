"""Errors that a long-running process must survive: whose they are, and how they are reported.

Start with `blame`, which decides whether an error belongs to a job, a lab machine or the site.
`outages` reports the site's errors once, and `duty` keeps one from stopping other work.
"""
