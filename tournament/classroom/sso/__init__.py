"""The university's sign-in. django-allauth speaks the protocols; whose account opens is ours."""
