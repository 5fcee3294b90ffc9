"""Tests for the loader that removes indentation from templates."""

from __future__ import annotations

import pytest
from django.template import Context, Engine, TemplateSyntaxError


@pytest.fixture
def render(tmp_path):
    loaders = ["tournament.web.common.template_loader.Loader"]
    engine = Engine(dirs=[tmp_path], loaders=loaders, debug=True)

    def render(name, source, **context):
        (tmp_path / name).write_text(source)
        return engine.get_template(name).render(Context(context))

    return render


def test_indentation_is_removed_and_words_stay_apart(render):
    assert render("a.html", "<p>\n    one  two\n\tthree\n</p>") == "<p>\none  two\nthree\n</p>"


@pytest.mark.parametrize("tag", ["pre", "textarea"])
def test_preformatted_text_keeps_its_indentation(render, tag):
    text = f'<{tag} class="sample">if x:\n    y</{tag}>'
    assert render("a.html", f"  {text}\n  <hr>\n  {text}") == f"{text}\n<hr>\n{text}"


def test_values_and_text_emails_keep_their_indentation(render):
    assert render("a.html", "  {{ log }}", log="  a\n  b") == "  a\n  b"
    assert render("a.txt", "Open:\n    {{ url }}", url="here") == "Open:\n    here"


def test_an_error_names_its_line_in_the_file(render):
    with pytest.raises(TemplateSyntaxError, match="line 4"):
        render("a.html", "<p>\n\n    {% if a %}\n        {% nonsense %}")
