"""The site's user guide, which serves the Markdown files in `docs/` as searchable pages.

Start with `views.py`. `contents.py` lists the pages, and `hint_links.py` links the hints about
agent errors to sections of the guide.
"""
