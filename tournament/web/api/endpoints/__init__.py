"""The endpoints of the REST API, with their schemas. Each module has a `router`."""
