"""A random term whose instructor accepts every default, and returns only when it is over.

They work through the pages or the API. Until they return, only the clock starts and releases
anything. Each grade must then be as the model says, or be waiting for a reason that is true.
"""

import io
import zipfile
from datetime import datetime, time, timedelta
from fractions import Fraction

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile

from pacman_engine.teams.library import Library
from tests.tournament.classroom.grades.random_term import Term
from tests.tournament.classroom.grades.term_facts import FRIDAY, LEADS
from tests.tournament.page_forms import visit
from tests.tournament.simulated_term import (
    finish_rechecks,
    play_quickly,
    update_ratings,
)
from tests.tournament.web.api.clients import API, api_client
from tournament.classroom.grades import calculated, grading_services
from tournament.classroom.grades.models import Grading
from tournament.domain.games.selectors import game_of
from tournament.domain.tournaments.models import Job, Tournament
from tournament.domain.tournaments.seed_sources import season_key
from tournament.pipeline.games import change_game
from tournament.pipeline.planning import accommodations

EXTRA_HOURS, FINALISTS, MARKS = 72, 2, {"participation": 40, "rank": 60}
LEAGUE_WEIGHT, FINAL_WEIGHT = 2, 3


def library(text):
    return Library({"helpers.py": text.encode(), "colours.py": b"RED = 1\n"})


class UnwatchedTerm(Term):
    """`way` is "page" or "api". The other three arguments are choices that the instructor makes.

    With `final_first`, the final is created before the league, and a script seeds it from the
    leaderboard.
    With `breaks_library`, a library that teams cannot play with is uploaded before the final.
    """

    def __init__(self, *given, way, weekly, final_first, breaks_library, **how):
        self.way, self.weekly, self.final_first = way, weekly, final_first
        self.breaks_library, self.broken = breaks_library, set()
        super().__init__(*given, releases=0, upsets=True, **how)

    # What the instructor sets up

    def call(self, method, path, **body):
        answer = getattr(api_client(self.ada), method)(API + path, body, "application/json")
        assert answer.status_code < 300, answer.text
        return answer.json()

    def open(self, path):
        self.staff.force_login(self.ada)
        return visit(self.staff, f"/courses/{self.course.slug}{path}")

    def create_league(self, monday, weeks, ranked_by):
        self.last_day = monday + timedelta(weeks=weeks, days=-1)
        self.create_once("Warm-up", "practice", datetime.combine(monday, time(20)))
        if self.final_first:
            self.create_final()
        given = {"name": "League", "late_hours": 48, "last_day": f"{self.last_day}"}
        if self.way == "page":
            weekly = {"release": "weekly", "publish_weekday": FRIDAY} if self.weekly else {}
            self.open("/tournaments/new/?preset=league").press(
                "Create", at="12:00", **given, **weekly
            )
        else:
            given |= {"weekdays": ["thursday"], "time": "12:00"}
            weekly = {"results": "hidden", "publish_weekday": "friday"} if self.weekly else {}
            self.call("post", f"/courses/{self.course.slug}/series", **given, **weekly)
        return self.course.series.get()

    def create_once(self, name, preset, deadline, page=None, api=None):
        closes = f"{deadline:%Y-%m-%dT%H:%M}"
        if self.way == "page":
            form = self.open(f"/tournaments/new/?preset={preset}")
            form.press("Create", name=name, submissions_close_at=closes, **page or {})
        else:
            given = {"name": name, "deadline": closes, "starts_automatically": True, **(api or {})}
            self.call("post", f"/courses/{self.course.slug}/tournaments", **given)
        return self.course.tournaments.get(name=name)

    def create_final(self):
        """Its results are due a day after its deadline, within a finalist's extra time."""
        self.final_at = datetime.combine(self.last_day + timedelta(days=3), time(12))
        given = {
            "top": FINALISTS,
            "public_at": f"{self.final_at + timedelta(days=1):%Y-%m-%dT%H:%M}",
        }
        page, api = given | {"release": "time"}, given | {"format": "knockout"}
        api |= {"seeded_from": ""} if self.final_first else {}
        self.final = self.create_once("Final", "final", self.final_at, page, api)

    def set_up(self):
        change_game(self.course, self.ada, library=library("STEP = 0\n"))
        holder = self.person(LEADS[0])
        accommodations.grant(holder=holder, hours=EXTRA_HOURS, reason="Agreed", actor=self.ada)
        self.model.accommodations[0] = EXTRA_HOURS
        weights = {one.pk: LEAGUE_WEIGHT for one in self.leagues.values()} | {self.report.pk: 0}
        self.call("put", f"/courses/{self.course.slug}/weights", weights=weights)
        if not self.final_first:
            self.create_final()
        self.pass_time(12)

    def grade_final(self):
        """The weights are already set. The instructor answers a question if there is one."""
        if self.way == "page":
            page = self.open(f"/tournaments/{self.final.slug}/grades/")
            asked = {"weight": FINAL_WEIGHT} if page.tree.xpath("//*[@name='weight']") else {}
            page.press("^Save", **asked)
        else:
            self.call("post", f"/tournaments/{self.final.slug}/gradings", marks=MARKS)
        grading_services.save(grading=self.final.gradings.get(), parts=self.model.final_parts)

    def replace_library(self):
        change_game(self.course, self.ada, library=library(f"STEP = 0  # {self.now}\n"))

    def mistype_library(self):
        data, before = io.BytesIO(), game_of(self.course).library
        with zipfile.ZipFile(data, "w") as archive:
            for name, text in library("STEP = O\n").files.items():
                archive.writestr(name, text)
        file = SimpleUploadedFile("lib.zip", data.getvalue())
        if self.way == "page":
            self.open("/instructor/game/").press("Save", library=file)
        else:
            url = f"{API}/courses/{self.course.slug}/game/library"
            api_client(self.ada).post(url, {"file": file})
        self.broken |= {game_of(self.course).library} - {before}

    # What happens by itself

    def catch_up(self):
        finish_rechecks(fail=game_of(self.course).library in self.broken)
        super().catch_up()
        update_ratings()

    def pass_time(self, hours):
        self.wait(hours)
        for _ in range(2):
            self.catch_up()

    def play_league_jobs(self):
        """The weaker teams win the warm-up, and whatever is played with a broken library."""
        for found in ({"tournament__name": "Warm-up"}, {"tournament__library__in": self.broken}):
            play_quickly(Job.objects.filter(**found), upset=True)
        super().play_league_jobs()

    def check_results(self):
        self.check_runs()
        for run in self.model.runs:
            run.is_hidden = run.gets_late_code or not self.weekly
            assert self.tournament_of(run).withholds == run.is_hidden

    def play(self):
        self.set_up()
        facts = [self.upload, self.change_team, self.act_in_extra_time, self.replace_library]
        once = [self.grade_final, self.mistype_library]
        while self.model.upcoming:
            for fact in self.random.sample(facts + once, len(facts + once)):
                self.wait(self.random.choice([0, 24]))
                fact()
                if self.model.runs and self.model.runs[-1].has_window:
                    self.act_in_the_window()
                self.check_results()
            once = []
        while self.model.next_event():
            self.wait(6)
            self.check_results()
        self.pass_final()

    def pass_final(self):
        assert self.now < self.final_at
        if self.breaks_library:
            change_game(self.course, self.ada, library=library("RENAMED = 0\n"))
            self.broken.add(game_of(self.course).library)
        self.pass_time((self.final_at - self.now) / timedelta(hours=1))
        self.on_time = {team: self.model.uploads[team][-1][1] for team in self.model.with_code()}
        self.pass_time(30)
        for team in self.model.with_code():
            self.upload(team, "f")
        self.pass_time(EXTRA_HOURS)

    # The instructor returns

    def true_reasons(self):
        """Return the kinds of obstacle that the model knows a cause for."""
        runs, is_by_leaderboard = self.model.runs, not self.final.seeded_from
        found = {
            "seeds-hidden": any(run.is_hidden and run.column for run in runs),
            "seeds-ungraded": is_by_leaderboard,
            "failing": game_of(self.course).library in self.broken,
        }
        return {kind for kind, is_true in found.items() if is_true}

    def end_waits(self):
        """Do what the final says that it waits for, and nothing else."""
        while (final := Tournament.objects.get(pk=self.final.pk)).state == "starting":
            self.final, obstacle = final, final.obstacles[-1]
            (kind,) = (one for one in self.true_reasons() if obstacle.key.startswith(one))
            assert self.ada.notices.filter(sentence__contains=obstacle.remedy).count() == 1
            assert obstacle.cause in self.open("/instructor/").text
            if kind == "seeds-hidden":
                self.follow_yellow_button()
                self.release_league_columns()
            elif kind == "failing":
                self.replace_library()
            else:
                self.seed_from_the_season()
            self.pass_time(1)

    def release_league_columns(self):
        for column in self.leagues:
            self.release_league(column)

    def seed_from_the_season(self):
        path = f"/tournaments/{self.final.slug}/"
        self.open(path).press("Revert to draft")
        self.open(f"{path}settings/").press("^Save", seeded_from=season_key(self.series.pk))
        self.open(path).press("Start tournament")

    def check_final(self):
        averages = self.model.season({run: self.ranks_in(run) for run in self.model.runs})
        entries = list(self.final.entries.order_by("number"))
        seeds = [self.teams.index(one.team) for one in entries]
        assert [averages[team] for team in seeds] == sorted(averages.values())[:FINALISTS]
        played = {team: one.agent.sha256[0] for team, one in zip(seeds, entries, strict=True)}
        assert played == {team: "f" if team == 0 else self.on_time[team] for team in seeds}
        assert not Tournament.objects.get(pk=self.final.pk).withholds
        calculated.refresh(self.final.gradings.get())
        self.open(f"/tournaments/{self.final.slug}/release/").press("Release grades")
        expected = self.model.final_grades(seeds)
        assert self.by_student(self.final.gradings.get().grades.all()) == expected
        return expected

    def check_totals(self, final_grades):
        """The total has the final, or waits for the weight that a script did not give."""
        column, path = self.final.gradings.get(), f"/courses/{self.course.slug}"
        for one in self.course.gradings.all():
            calculated.refresh(one)
        download = self.staff.get(f"{path}/instructor/gradebook.csv")
        assert column.name in download.getvalue().decode()
        if download.status_code != 200:
            assert (self.way, Grading.objects.get(pk=column.pk).weight) == ("api", None)
            assert column.name in self.call("get", f"{path}/gradebook")["total_obstacle"]
            weights = {one.pk: LEAGUE_WEIGHT for one in self.leagues.values()}
            self.call("put", f"{path}/weights", weights=weights | {column.pk: FINAL_WEIGHT})
        rows = self.call("get", f"{path}/gradebook")["items"]
        totals = {row["student"]["email"]: row["total"] for row in rows}
        whole = LEAGUE_WEIGHT * len(self.leagues) + FINAL_WEIGHT
        for who in set(LEADS).intersection(*map(self.model.values, self.leagues)):
            league = sum(self.model.values(one)[who] for one in self.leagues)
            total = Fraction(LEAGUE_WEIGHT * league + FINAL_WEIGHT * final_grades[who], whole)
            assert totals[self.address[who]]["value"] == pytest.approx(float(total), abs=0.02)

    def come_back(self):
        self.end_waits()
        self.release_league_columns()
        self.check_totals(self.check_final())
