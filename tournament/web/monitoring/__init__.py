"""Endpoints for monitoring systems: liveness, readiness and Prometheus metrics.

Start with `middleware.py`, which routes requests to `views.py` and times all other requests.
`readiness.py` runs the checks, and `metrics.py` defines every metric.
"""
