"""What every form gets from `{% csrf_token %}`, with no code in its view or its template.

A form acts only on what its page showed (`origin`, `stale`, `versions`), and comes back as it was
filled in if it is refused (`refusals`, `refill`). Start with `origin`.
"""
