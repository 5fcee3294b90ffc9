"""Results that a test chooses match by match, stored without playing or creating the matches."""

from collections import defaultdict

from django.utils import timezone

from tournament.domain.tournaments.models import Job

SCORES = {"B": 10, "W": 1, "D": 0, "L": -1, "X": 0}
"""A big win, a win, a draw, a loss and an annulled match."""


def play_script(script):
    """Finish the waiting jobs. Pass this to `play_to_completion`, with `script` as a keyword.

    `script(name, opponent)` returns a letter for each match of two teams, and is repeated if it
    is too short. The opponent is the baseline, or else the team with the later name.
    """
    waiting = Job.objects.filter(state="waiting", tournament__state="running")
    columns = (
        f"{side}__team__{key}" for side in ("first", "second") for key in ("is_baseline", "name")
    )
    by_result = defaultdict(list)
    for pk, number, *teams in waiting.values_list("pk", "round", *columns):
        (_, own), (_, other) = ordered = sorted([teams[:2], teams[2:]])
        letters = (script(own, other) * 3 * number)[3 * number - 3 : 3 * number]
        sign = 1 if ordered[0] == teams[:2] else -1
        by_result[tuple(sign * SCORES[one] for one in letters), letters.count("X")].append(pk)
    for (scores, annulled), keys in by_result.items():
        wins, losses = sum(one > 0 for one in scores), sum(one < 0 for one in scores)
        lead = wins - losses or sum(scores)
        Job.objects.filter(pk__in=keys).update(
            outcome="first" if lead > 0 else "second" if lead < 0 else "draw",
            first_wins=wins,
            second_wins=losses,
            annulled_matches=annulled,
            score=sum(scores),
            state="done",
            representative=1,
            seconds=1,
            finished_at=timezone.now(),
        )
