"""Import machinery that makes a team's files load as they do on the student's own computer.

This code runs in the same process as the team. Start with `search_path.py`, which sets the working
directory and installs the import hooks from the other modules.
"""
