"""Tests for keeping an entry through extra time, and for late code in a knockout."""

import pytest

from tests.tournament.classroom.marks.schemes import parts_of
from tests.tournament.factories import make_teams
from tests.tournament.simulated_term import DAY, HOUR, notifications_of, play_to_completion
from tests.tournament.web.agents.late_time import Cup, part_of
from tests.tournament.web.api import uploading
from tests.tournament.web.api.clients import api_client
from tournament.classroom.grades.results.replaced_marks import earned_by
from tournament.classroom.grades.results.team_marks import team_marks
from tournament.core.errors import Refusal
from tournament.domain.agents.models import Agent, Check, Membership
from tournament.domain.tournaments import late_window
from tournament.domain.tournaments.lateness import days_late
from tournament.domain.tournaments.models import HIDDEN, Tournament
from tournament.pipeline import controls, entry_controls, reveal
from tournament.pipeline.planning import extensions, late_entry
from tournament.pipeline.planning.drafts import update_draft
from tournament.pipeline.planning.start import start_tournament
from tournament.pipeline.submissions import activation, late_choices, uploads
from tournament.results.standings.knockout import Knockout

DEADLINES = "//section[h2='Deadlines']"


@pytest.fixture
def make_cup(clock, rivals, ada):
    return lambda **settings: Cup(clock, rivals[0], ada, **settings)


@pytest.fixture
def cup(make_cup):
    """It is an hour into 48 hours of extra time, and the team has uploaded v2."""
    cup = make_cup()
    cup.extend()
    cup.at(1)
    cup.upload()
    return cup


def keep(cup):
    late_choices.withdraw(team=cup.team, slug=cup.slug, user=None)


def use(cup, version):
    late_choices.choose(agent=cup.team.agents.get(version=version), slug=cup.slug, user=None)


def entry_at(cup, hours):
    cup.at(hours)
    return cup.entry


@pytest.mark.database
def test_a_kept_entry_outlasts_uploads_and_longer_time(cup):
    keep(cup)
    cup.extend(72)
    cup.upload()
    jobs = cup.run.jobs.count()
    assert (entry_at(cup, 73), cup.run.jobs.count()) == (1, jobs)
    with pytest.raises(Refusal, match="ended"):
        use(cup, 3)


def test_my_team_offers_to_keep_the_entry_and_to_undo_that(cup, bob, client_of):
    member, url = client_of(bob), f"/agents/{cup.team.agents.first().pk}/late/"
    for button, field in (("Keep v1", "keep"), ("Use v2", "use")):
        assert button in part_of(member.get("/my-team/"), DEADLINES)[0]
        member.post(url, {field: cup.slug})
    cup.upload()
    assert entry_at(cup, 49) == 3


def test_code_for_this_run_can_be_kept_from_code_for_the_next(cup, bob):
    given = {"team": cup.team, "user": bob, "filename": "myTeam.py", "keep": [cup.slug, "gone"]}
    uploads.upload(data=uploading.SOURCE, **given)
    assert entry_at(cup, 49) == 2


def test_chosen_code_that_fails_its_check_does_not_let_declined_code_in(cup):
    keep(cup)
    chosen = cup.upload(state="checking")
    use(cup, 3)
    Agent.objects.filter(pk=chosen.pk).update(state="rejected")
    assert entry_at(cup, 49) == 1


def test_a_choice_that_arrives_while_the_time_is_being_settled_counts(cup, monkeypatch):
    def decide_then_keep(*arguments):
        entrant = entrant_of(*arguments)
        keep(cup)
        return entrant

    entrant_of = late_window.entrant_of
    monkeypatch.setattr(late_window, "entrant_of", decide_then_keep)
    assert (extensions.settle(cup.run.extensions.get()), cup.entry) == (None, 1)


@pytest.mark.parametrize("then", ["nothing", "upload", "activation"])
@pytest.mark.parametrize("how", ["kept", "restored"])
def test_renewed_time_takes_new_code_but_not_declined_code(cup, bob, how, then):
    if how == "kept":
        keep(cup)
    cup.at(49)
    late_entry.restore(entry=cup.run.entries.get(team=cup.team), version=1, actor=None)
    assert "replace" not in cup.extend(72).message
    if then == "upload":
        cup.upload()
    elif then == "activation":
        activation.choose(agent=cup.team.agents.get(version=2), user=bob)
    assert entry_at(cup, 73) == {"nothing": 1, "upload": 3, "activation": 2}[then]


@pytest.mark.parametrize("hours", [2, 49])
def test_staff_who_enter_the_active_submission_overrule_the_team(cup, hours):
    keep(cup)
    cup.at(hours)
    cup.extend(None)
    assert cup.entry == 2


def test_new_time_names_existing_code_that_it_lets_in(cup):
    extensions.revoke(extension=cup.run.extensions.get(), actor=None)
    assert late_window.open_offers(cup.team) == []
    assert all(version in cup.extend().message for version in ("v1", "v2"))


@pytest.mark.parametrize("undoes", [False, True])
def test_the_window_after_extra_time_starts_from_the_kept_entry(make_cup, undoes):
    cup = make_cup(late_hours=72)
    cup.accommodate()
    cup.at(1)
    cup.upload()
    keep(cup)
    cup.at(49)
    use(cup, cup.upload().version)
    if undoes:
        keep(cup)
    assert entry_at(cup, 73) == (1 if undoes else 3)


def test_each_open_run_has_its_own_choice(make_cup, bob, client_of):
    first, second = make_cup(), make_cup(name="Shield")
    first.accommodate()
    first.at(1)
    text, _ = part_of(client_of(bob).get("/my-team/"), "//form[@data-upload]")
    assert ("Cup" in text, "Shield" in text) == (True, True)
    keep(second)
    first.upload()
    assert (entry_at(first, 49), second.entry) == (2, 1)


@pytest.mark.parametrize(("moves", "version"), [(False, 1), (True, 2)])
def test_a_late_start_follows_the_choice_unless_the_deadline_has_moved(make_cup, moves, version):
    cup = make_cup(starts_itself=False)
    cup.extend()
    cup.at(1)
    cup.upload()
    keep(cup)
    if moves:
        closes = cup.due + 2 * HOUR
        update_draft(tournament=cup.run, actor=None, name="Cup", submissions_close_at=closes)
    cup.at(3)
    start_tournament(tournament=cup.run, actor=None)
    assert (cup.entry, entry_at(cup, 51)) == (version, version)


def test_an_old_lateness_is_not_among_the_deadlines(make_cup, bob, client_of):
    first = make_cup(late_hours=48)
    first.at(1)
    use(first, first.upload().version)
    first.at(49)
    make_cup(name="Shield", late_hours=48).at(1)
    assert "Cup" not in part_of(client_of(bob).get("/my-team/"), DEADLINES)[0]


def test_the_price_is_given_once_and_only_if_there_is_one(make_cup, bob, client_of):
    cups = [make_cup(name=name, late_hours=48) for name in ("Cup", "Shield")]
    assert part_of(client_of(bob).get("/my-team/"), DEADLINES)[0].count("5 marks") == 1
    cups[0].run.course.gradings.update(late_penalty=0)
    message = cups[0].extend(72, is_penalised=True).message
    assert "penalty" not in message + part_of(client_of(bob).get("/my-team/"), DEADLINES)[0]


@pytest.fixture
def final(make_cup):
    cup = make_cup(system="knockout", shown_until=HIDDEN)
    cup.accommodate()
    return cup


def show(cup, how):
    if how == "released":
        controls.set_visibility(tournament=cup.run, actor=None, confirmed=True)
    elif how == "revealed":
        version = reveal.results_version(Knockout.of(cup.run.in_full()))
        reveal.reveal(tournament=cup.run, count=1, version=version, actor=None, confirmed=True)


def test_a_final_names_the_teams_with_extra_time_before_it_starts(final, ada, client_of):
    page = client_of(ada).get(final.run.get_absolute_url())
    assert final.team.name in part_of(page, "//section[.//*[@id='start']]")[0]


def test_late_code_enters_a_hidden_bracket(final):
    final.at(1)
    final.upload()
    assert entry_at(final, 49) == 2


@pytest.mark.parametrize("how", ["released", "revealed", "public at once"])
def test_late_code_changes_a_public_bracket_only_with_approval(final, how, ada, bob, client_of):
    if how == "public at once":
        show(final, "released")
        final.at(1)
        final.run.refresh_from_db()
        start_tournament(tournament=final.run, actor=ada, confirmed=True)
    final.at(1)
    show(final, how)
    text, boxes = part_of(client_of(bob).get("/my-team/"), "//form[@data-upload]")
    assert ("instructor" in text, boxes) == (True, {})
    with pytest.raises(Refusal, match="approval"):
        use(final, final.upload().version)
    assert entry_at(final, 49) == 1
    assert all("approval" in notifications_of(user)[-1] for user in (ada, bob))
    page = client_of(ada).get(f"{final.run.get_absolute_url()}teams/", follow=True)
    assert "bracket" in part_of(page, "//*[@id='give']//form")[0]
    final.extend(None)
    assert final.entry == 2


def test_extra_time_approves_a_change_only_if_the_results_were_public_then(final):
    final.at(1)
    final.extend(50)
    show(final, "released")
    final.upload()
    assert entry_at(final, 51) == 1
    final.extend(60)
    assert entry_at(final, 61) == 2


@pytest.mark.parametrize(("how", "version"), [("hidden", 3), ("released", 2)])
def test_staff_enter_one_version_at_once_and_the_accommodation_goes_on(final, how, version):
    final.at(1)
    show(final, how)
    final.upload()
    final.extend(None)
    assert entry_at(final, 2) == 2
    final.upload()
    assert entry_at(final, 49) == version


@pytest.mark.parametrize("system", ["round_robin", "swiss", "groups"])
def test_the_preview_of_a_replaced_submission_equals_its_restoration(make_cup, system):
    make_teams(6)
    cup = make_cup(system=system, rounds=2, group_size=4)
    cup.run.gradings.update(parts=parts_of(participation=50, rank=20, points=30))
    cup.extend(is_penalised=True)
    cup.at(1)
    cup.upload()
    cup.clock.shift(3 * DAY)
    play_to_completion(upset=True)
    run, column = Tournament.objects.get(), cup.run.gradings.get()
    removed = run.entries.exclude(team=cup.team).last()
    entry_controls.remove_entry(entry=removed, state="withdrawn", reason="", actor=None)
    previews = []
    for version in (1, 2):
        entry = run.entries.get(team=cup.team)
        previews.append(earned_by(entry.replaced.get(), run, [column]))
        late_entry.restore(entry=entry, version=version, actor=None)
        (own,) = (one for one in team_marks(column, [run], days_late([run])) if one.entry == entry)
        assert previews[-1] == (own.rank, {column: own.value})
    assert previews[0] != previews[1]


def test_a_team_outside_the_bracket_is_promised_nothing(make_cup, vic, client_of):
    (last,) = make_teams(1)
    Membership.objects.create(team=last, user=vic)
    Check.objects.create(agent=last.agents.get(), state="done")
    league = make_cup(name="League")
    league.at(1)
    final = make_cup(system="knockout", top=2, seeded_from=league.slug)
    final.accommodate(last)

    def texts():
        page = client_of(vic).get("/my-team/").text
        return page + api_client(vic).get(uploading.course_path("deadlines")).text

    assert ("will play" in texts(), texts().count("qualifies")) == (False, 2)
    final.at(1)
    assert not final.run.entries.filter(team=last).exists()
    assert not any(words in texts() for words in ("will play", "qualifies", "extra time"))
    before = notifications_of(vic)
    final.at(49)
    assert notifications_of(vic) == before
