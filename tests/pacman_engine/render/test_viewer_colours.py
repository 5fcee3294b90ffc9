"""Test that the browser viewer uses the same colours as the GIFs."""

from __future__ import annotations

import re

from pacman_engine.render.palette import Ink, rgb


def test_every_viewer_colour_is_in_the_gif_palette(request):
    source = request.config.rootpath / "static" / "js" / "viewer" / "palette.js"
    named = re.findall(r'(\w+)(?:: | = )"#(\w{6})"', source.read_text("utf-8"))
    palette = {"{:02x}{:02x}{:02x}".format(*rgb(ink)) for ink in Ink}
    assert len(named) > 12
    assert [name for name, colour in named if colour not in palette] == []
