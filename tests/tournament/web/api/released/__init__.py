"""The names and defaults in the newest release's OpenAPI schema, on which clients rely."""
