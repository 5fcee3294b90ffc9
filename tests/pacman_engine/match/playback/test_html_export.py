"""Tests for the bundler of JavaScript modules."""

from __future__ import annotations

from pacman_engine.match.playback.html_export import bundle_modules


def test_an_import_that_the_formatter_has_wrapped_is_bundled(tmp_path):
    (tmp_path / "part.js").write_text("export const one = 1;\nexport const two = 2;\n")
    (tmp_path / "main.js").write_text('import {\n  one,\n  two,\n} from "./part.js";\n')
    bundle = "".join(bundle_modules(tmp_path / "main.js").split())
    assert "constone=1;" in bundle
    assert "const{one,two,}=" in bundle
    assert "import{" not in bundle
