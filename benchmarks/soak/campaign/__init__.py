"""A seeded campaign of failures against a real site, which must recover from each one unaided.

Start with `__main__`. `installation` starts the programs, `failures` lists what happens to them,
`course` keeps the site busy, and `rounds` measures and judges.
"""
