"""Data protection: exporting and deleting the personal data that the site stores about a user.

Start with `export`, which lists that data. `deletion` erases it while keeping results intact.
"""
