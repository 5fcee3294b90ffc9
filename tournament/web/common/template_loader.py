"""Template loader that removes indentation, so that readable templates do not enlarge pages."""

from __future__ import annotations

import re

from django.template import Origin
from django.template.loaders import filesystem

_PREFORMATTED_OR_INDENTATION = re.compile(r"(<(pre|textarea)\b.*?</\2>)|^[ \t]+", re.S | re.M)


class Loader(filesystem.Loader):
    """Removes indentation from HTML templates only. Line breaks stay, to keep line numbers."""

    def get_contents(self, origin: Origin) -> str:
        source = super().get_contents(origin)
        if not origin.name.endswith(".html"):
            return source
        return _PREFORMATTED_OR_INDENTATION.sub(r"\1", source)
