"""Single sign-on with a university's identity provider, over SAML or OpenID Connect.

django-allauth implements the protocols, and this package decides which account is signed in. Start
with `services`, and then read `claims`, which validates the provider's data.
"""
