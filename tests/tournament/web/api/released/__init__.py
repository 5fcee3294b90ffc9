"""The names and defaults in each release's OpenAPI schema, on which clients rely."""
