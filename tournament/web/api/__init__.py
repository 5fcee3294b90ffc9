"""The REST API under `/api/v1/`, built with django-ninja.

Start with `urls`, which lists the modules in `endpoints`. `access` authenticates each request and
finds its course. Endpoints call the same selectors, forms and services as the pages.
"""
