"""The `logout` command, which revokes the saved token and removes it."""

from __future__ import annotations

import argparse
from contextlib import suppress

from pacman_engine.cli.site.command import Outcome, site_command, warn
from pacman_engine.client.course_settings import forget_course_settings
from pacman_engine.client.errors import ClientError
from pacman_engine.client.libraries import forget_libraries
from pacman_engine.client.login import TOKEN_VARIABLE, Login, remove_login, saved_login, variable

_TIMEOUT = 10.0


@site_command
def run(options: argparse.Namespace) -> Outcome:
    login = None
    with suppress(ClientError):  # a damaged file is removed too
        login = saved_login(must_be_private=False)
    is_revoked = login is not None and _revoke(login)
    is_removed = remove_login()
    forget_course_settings()
    forget_libraries()
    if login:
        state = "revoked and removed" if is_revoked else "removed from this computer"
        line = f"Logged out of {login.site_url}. The token has been {state}."
    elif is_removed:
        line = "Removed a damaged login. Revoke its token on the site's Access tokens page."
    else:
        line = "No login is saved on this computer."
    if variable(TOKEN_VARIABLE):
        warn(f"{TOKEN_VARIABLE} is still set, and commands will use it. Unset it to stop that.")
    site_url = login and login.site_url
    return Outcome({"site_url": site_url, "removed": is_removed, "revoked": is_revoked}, [line])


def _revoke(login: Login) -> bool:
    """Revoke the token on its site. Return True if it no longer works."""
    try:
        login.connect(timeout=_TIMEOUT).request("DELETE", "/me/token")
    except ClientError as error:
        if error.code not in ("token-invalid", "token-expired"):
            warn(
                f"The token could not be revoked ({error.code}), so it stays valid. Revoke it at "
                f"{login.site_url}/accounts/tokens/"
            )
            return False
    return True
