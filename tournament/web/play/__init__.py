"""The *Play* page, where visitors edit agents and run matches in their browser.

Start with `views.py`. The matches themselves are run by the JavaScript in `static/js/play/`.
"""
