"""The web layer, with all of the site's views, forms and URL patterns.

Each subject has a subpackage here and a template folder of the same name in `templates/`. Start
with `tournament/urls.py` to find the view for a URL. Helpers shared by the views are in `common`.
"""
