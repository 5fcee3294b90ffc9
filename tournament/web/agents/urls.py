from __future__ import annotations

from django.urls import path

from tournament.web.common import match_viewer
from tournament.web.courses.views import people
from tournament.web.dashboard.views import dashboard, retry_failed_work
from tournament.web.play.views import debug_match

from .views import (
    baselines,
    instructor,
    invitations,
    joining,
    team,
    team_management,
    team_matches,
    team_tabs,
    trial_matches,
    uploads,
)

_MATCH = "agents/<int:pk>/matches/<int:number>/"
_FIND = {"find": trial_matches.find}

app_name = "agents"
urlpatterns = [
    path("my-team/", team.my_team, name="my_team"),
    path("my-team/status/", team.status, name="status"),
    path("my-team/summary/", team_tabs.summary, name="summary"),
    path("my-team/submissions/", team_tabs.submissions, name="submissions"),
    path("my-team/versions/", team_tabs.versions, name="versions"),
    path("my-team/results/", team_tabs.results, name="results"),
    path("my-team/statistics/", team_tabs.statistics, name="statistics"),
    path("my-team/members/", team_tabs.members, name="members"),
    path("my-team/join/", joining.paste_link, name="paste_link"),
    path("my-team/found/", team.create, name="found"),
    path("my-team/leave/", team.leave, name="leave"),
    path("my-team/upload/", uploads.submit, name="upload"),
    path("my-team/invite/", invitations.send, name="invite"),
    path("memberships/<int:pk>/remove/", team.remove, name="remove"),
    path("invitations/<int:pk>/answer/", invitations.answer, name="answer"),
    path("invitations/<int:pk>/revoke/", invitations.revoke, name="revoke"),
    path("invitations/<str:token>/", invitations.open_link, name="invitation"),
    path("teams/<slug:slug>/", team.team, name="team"),
    path("teams/<slug:slug>/matches/", team_matches.index, name="team_matches"),
    path("teams/<slug:slug>/matches/replays.zip", team_matches.replays, name="team_replays"),
    path("teams/<slug:slug>/join/<str:secret>/", joining.open_link, name="join"),
    path("teams/<slug:slug>/join-link/reset/", joining.reset_link, name="reset_link"),
    path("teams/<slug:slug>/join-link/off/", joining.turn_off_link, name="turn_off_link"),
    path("teams/<slug:slug>/give/", invitations.invite_to_empty_team, name="give"),
    path("teams/<slug:slug>/add/", team_management.add_member, name="add"),
    path("teams/<slug:slug>/rename/", team_management.rename, name="rename"),
    path("teams/<slug:slug>/ranking/", team_management.choose_ranking, name="ranking"),
    path("teams/<slug:slug>/merge/", team_management.merge, name="merge"),
    path("teams/<slug:slug>/retire/", baselines.retire, name="retire"),
    path("teams/<slug:slug>/strength/", baselines.move, name="move_baseline"),
    path("memberships/<int:pk>/lead/", team_management.make_lead, name="make_lead"),
    path("agents/<int:pk>/", uploads.report, name="agent"),
    path("agents/<int:pk>/report/", uploads.report_fragment, name="report"),
    path("agents/<int:pk>/source/", uploads.source, name="source"),
    path("agents/<int:pk>/film.gif", uploads.gif, name="film"),
    path("agents/<int:pk>/choose/", team.activate, name="choose"),
    path("agents/<int:pk>/late/", uploads.choose_late, name="late"),
    path("agents/<int:pk>/again/", uploads.retry, name="again"),
    path("agents/<int:pk>/publish/", uploads.publish, name="publish"),
    path(_MATCH, trial_matches.match, name="match"),
    path(f"{_MATCH}film.json", match_viewer.playback, _FIND, name="match_film"),
    path(f"{_MATCH}notes-<str:side>.json", match_viewer.debug_log, _FIND, name="match_notes"),
    path(f"{_MATCH}proof.json", match_viewer.verification, _FIND, name="match_proof"),
    path(f"{_MATCH}debug/<str:side>/", debug_match, _FIND, name="match_debug"),
    path("instructor/", dashboard, name="instructor"),
    path("instructor/work/again/", retry_failed_work, name="work_again"),
    path("instructor/teams/draw/", team_management.assign_randomly, name="draw"),
    path("instructor/baselines/", baselines.index, name="baselines"),
    path("instructor/baselines/ladder/", baselines.add_ladder, name="add_ladder"),
    path("instructor/teams.csv", instructor.export_teams, {"form": "csv"}, name="teams_csv"),
    path("instructor/teams.xlsx", instructor.export_teams, {"form": "xlsx"}, name="teams_xlsx"),
    path("instructor/people/", people.index, name="people"),
    path("instructor/people/promote/", people.add_person, name="promote"),
]
