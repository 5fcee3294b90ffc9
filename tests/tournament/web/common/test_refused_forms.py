"""Tests that a refused form comes back as it was filled in."""

import lxml.html
import pytest

from tests.tournament.page_forms import visit
from tournament.classroom.disputes import services
from tournament.web.common.forms.refill import FormPage

TEXT = '\n"><script>alert(1)</script> & 猫\nsecond line'


def test_a_typo_in_the_checklist_loses_nothing(ada, client_of, course):
    typed = {"name": ["AI 2027"], "access": ["roster"], "time_zone": ["Europe/Berlim"]}
    refused = visit(client_of(ada), "/instructor/").press("^Save$", **typed)
    assert "Unknown time zone" in refused.text
    assert refused.values("^Save$").items() >= typed.items()
    refused.press("^Save$", time_zone="Berlin")
    course.refresh_from_db()
    assert (course.name, course.is_private) == ("AI 2027", True)


def test_the_values_come_back_once(ada, client_of):
    client = client_of(ada)
    visit(client, "/instructor/").press("^Save$", name="AI 2027", time_zone="Nowhere")
    assert visit(client, "/instructor/").values("^Save$")["name"] == ["Pacman"]


def test_a_dispute_too_many_keeps_its_text(job, bob, client_of, monkeypatch):
    monkeypatch.setattr(services, "MAX_OPEN_DISPUTES", 0)
    page = visit(client_of(bob), job.matches.first().get_absolute_url())
    refused = page.press("(?i)dispute", reason=TEXT.strip())
    assert refused.values("(?i)dispute")["reason"] == [TEXT.strip()]
    assert not refused.tree.xpath("//main//script[contains(., 'alert(1)')]")
    assert all("open" in one.attrib for one in refused.form("(?i)dispute").iterancestors("details"))


def test_a_refused_ruling_returns_to_its_form(job, ada, client_of):
    page = visit(client_of(ada), job.get_absolute_url())
    refused = page.press("Preview", reason="Both agents crashed", ruling="nobody")
    assert refused.values("Preview")["reason"] == ["Both agents crashed"]


def test_a_taken_team_name_is_kept(bobs_team, eves_team, ada, client_of):
    refused = visit(client_of(ada), bobs_team.get_absolute_url()).press(
        "Rename", name="Early Birds"
    )
    assert refused.values("Rename")["name"] == ["Early Birds"]


PAGE = """<!doctype html><html><body>
<form method="post" action="/save/"><input type="hidden" name="row" value="1">
  <input name="note" value="first"></form>
<form method="post" action="/save/"><input type="hidden" name="row" value="2">
  <input type="hidden" name="seen" value="today"><input name="note">
  <textarea name="text"></textarea>
  <input type="password" name="proof"><input type="checkbox" name="box" checked>
  <input type="checkbox" name="day" value="1"><input type="checkbox" name="day" value="2">
  <select name="team"><option value="a" selected>A</option><option value="b">B</option></select>
</form></body></html>"""


@pytest.mark.parametrize("note", ["", "plain", '"><b>&amp;'])
def test_only_the_posted_form_is_filled_and_only_with_what_was_typed(note):
    typed = {"note": [note], "text": [TEXT + "\x00"], "day": ["2"], "team": ["b"]}
    posted = typed | {"row": ["2"], "seen": ["yesterday"], "proof": ["secret"]}
    page = FormPage(PAGE, "/")
    form = page.find("/save/", posted)
    form.fill(posted, has_all_fields=True, keeps_version=False, conflict=None)
    filled = str(page)
    first, second = (dict(one.form_values()) for one in lxml.html.fromstring(filled).forms)
    assert first == {"row": "1", "note": "first"}
    wanted = {"row": "2", "seen": "today", "note": note, "text": "\n" + TEXT}
    assert second == wanted | {"day": "2", "team": "b"}
    assert filled.lower().startswith("<!doctype html>")
