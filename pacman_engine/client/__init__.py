"""A client for a tournament site's REST API, built on the standard library."""
