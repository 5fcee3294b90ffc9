"""Single sign-on through a university's OpenID Connect or SAML provider, using django-allauth.

Start with `adapter.py`, which passes a completed sign-in from allauth to `views.py`. Matching
identities to accounts is implemented in `classroom/sso/`.
"""
