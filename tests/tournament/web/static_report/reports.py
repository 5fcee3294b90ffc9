"""Helpers that create tournaments with stored replays, and that inspect a report's folder."""

from __future__ import annotations

import json
import random
from html.parser import HTMLParser
from urllib.parse import parse_qs, urlsplit
from zipfile import ZipFile

from pacman_engine.layout import load_layout
from pacman_engine.match.replay import End, build_replay
from pacman_engine.rules import Rules, successor
from pacman_engine.state import State
from tests.tournament.factories import SHA, make_played_tournament
from tournament.core.files import store
from tournament.domain.tournaments.models import Match


def random_replay(seed, *, length=8, layout="glowworm", rules="modern"):
    """Return the replay of a match between agents that wander, and turn back only if they must."""
    rng, board = random.Random(seed), load_layout(layout)
    state, actions, before = State.initial(board, Rules.named(rules), length), [], {}
    while len(actions) < length and not state.over:
        agent = (seed % 2 + len(actions)) % 4
        x, y = here = state.agents[agent].cell
        options = {one: successor(state, agent, one) for one in board.legal[x * board.height + y]}
        avoided = (here, before.get(agent))
        onward = [one for one, then in options.items() if then.agents[agent].cell not in avoided]
        actions.append(rng.choice(sorted(onward if onward and rng.random() < 0.9 else options)))
        state, before[agent] = options[actions[-1]], here
    return build_replay(
        rules=rules,
        layout=board,
        seed=str(seed),
        starter=seed % 2,
        length=length,
        names=("Red", "Blue"),
        actions=actions,
        end=End.RETURNED if state.over else End.LENGTH,
        score=state.score,
        faults=[],
    )


def store_replays(tournament):
    matches = list(Match.objects.filter(job__tournament=tournament, replay_sha256=SHA))
    for number, match in enumerate(matches):
        names = {"red": match.red.team.name, "blue": match.blue.team.name}
        match.replay_sha256 = store.put(json.dumps(random_replay(number) | names).encode())
    Match.objects.bulk_update(matches, ["replay_sha256"])
    played = random_replay(0)["layout"]
    names = sorted({match.layout_name for match in matches})
    tournament.jobs.update(spec={"matches": [{"layout_name": n, "layout": played} for n in names]})
    return tournament


def tournament_with_replays(teams=4, **options):
    return store_replays(make_played_tournament(teams, **options))


def files_in(folder):
    return sorted(path for path in folder.rglob("*") if path.is_file())


def all_bytes(folder):
    """Return the content of all files in a folder, including the members of Excel workbooks."""
    parts = []
    for path in files_in(folder):
        parts.append(path.read_bytes())
        if path.suffix == ".xlsx":
            with ZipFile(path) as book:
                parts += [book.read(name) for name in book.namelist()]
    return b"".join(parts)


class _Links(HTMLParser):
    def __init__(self):
        super().__init__()
        self.urls, self.ids = [], set()

    def handle_starttag(self, tag, attrs):
        names = ("href", "src", "srcset", "action", "data-film", "data-still", "data-live")
        self.urls += [value for name, value in attrs if name in names]
        self.ids |= {value for name, value in attrs if name == "id"}


def links_of(page):
    parser = _Links()
    parser.feed(page.read_text("utf-8"))
    return parser


def broken_links(folder):
    """Return each link that is not relative, leaves the folder or has no target."""
    broken = []
    for page in folder.rglob("*.html"):
        found = links_of(page)
        for url in found.urls:
            parts = urlsplit(url or "missing")
            names = parse_qs(parts.query).get("pairing", [])
            targets = [page.parent / (parts.path or page.name)]
            targets += [folder / "pairings" / f"{name}.js" for name in names]
            exists = all(one.is_file() and one.resolve().is_relative_to(folder) for one in targets)
            if parts.scheme or not exists or (parts.fragment and parts.fragment not in found.ids):
                broken.append((page.name, url))
    return broken
