"""A finished tournament as files: a public static report, and a private folder for each team.

Start with `write_report` in `report.py`, then read `write_private_files` in `private_files.py`.
`folder.py` needs no database and no settings.
"""
