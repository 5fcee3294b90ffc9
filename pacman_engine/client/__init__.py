"""A client for a tournament site's REST API, built on the standard library.

Start with `login.current_login`, which returns the user's site and token. `connection` calls the
API and decides where a token may be sent. `transport` sends a single HTTP request.
"""
