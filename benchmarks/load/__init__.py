"""Support code for the benchmarks that need a site with data in it.

Most of it is the load test in `benchmarks/volunteers.py`, where simulated BOINC clients send real
requests to gunicorn and MariaDB. Start with `site.py` and `traffic.py`. The rest serves the
`pages`, `scheduled_runs`, `ratings` and `spectators` benchmarks.
"""
