"""File transfer between a BOINC project and its clients: downloads, uploads and access tokens.

Start with `downloads.Downloads` and `uploads.Uploads`.
"""
