"""Premises: the conditions under which a tip is shown. Each is a predicate on a `Loss`.

One pattern of bad play can have several causes, so the pattern alone does not justify a tip. There
is one module per family of patterns: `progress`, `deaths`, `delivery` and `defence`.
"""
