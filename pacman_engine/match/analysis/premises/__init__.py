"""The premises of the tips. Each is a function that says whether something is true of a `Loss`.

One symptom can have several causes, so a pattern alone does not justify a tip. The modules follow
the families of patterns: `progress`, `deaths`, `delivery` and `defence`.
"""
