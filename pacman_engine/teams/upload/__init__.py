"""Safe unpacking of students' uploads (a `.py` file, zip, tar or folder) into a `TeamArchive`.

This code handles untrusted files in the web server and never parses or runs them. Start with
`read_upload` in `archive.py`. `canonical_zip.py` defines the stored format.
"""
