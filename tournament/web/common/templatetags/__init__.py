"""The site's custom template filters. They are in `components.py` (`{% load components %}`)."""
