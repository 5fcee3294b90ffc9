"""The page on which users create and revoke their personal access tokens."""
