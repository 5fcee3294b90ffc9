"""Endpoints for monitoring systems. Start with `middleware.py`, which routes requests to them."""
