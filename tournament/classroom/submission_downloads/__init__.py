"""Reading a class's submissions from a learning platform's download or from a folder of teams.

This package needs no database and no settings. Start with `read_downloads` in `reader.py`.
"""
