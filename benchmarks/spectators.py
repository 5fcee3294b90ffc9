"""Load test in which a lecture hall opens a running tournament, on a site with default settings.

    python -m benchmarks spectators

The site runs under `manage.py up` on MySQL, and plays the second half of a round robin of 60 teams.
Visitors arrive within 60 s with an empty cache, load a page and the files that Chromium requests
for it, and poll until 30 s after the last has arrived. A team uploads every 5 s, and its code is
checked and gets a level. Visitors are anonymous in the public course and signed in to the private
one. In the run `downloads`, 100 students open Play within 10 s and download the runtime image at
1 MB/s each.

Each run is made behind the shipped Caddyfile, with `SPECTATORS` visitors, and directly, with
`DIRECT_SPECTATORS`. `SPECTATOR_RUNS` selects runs, as in "proxy-private,direct-downloads". The
reference is a single visitor during the same tournament.
"""

from __future__ import annotations

import asyncio
import json
import os
import random
import tempfile
import time
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager
from itertools import count
from math import ceil
from pathlib import Path
from statistics import mean
from typing import Any

from benchmarks.load.audience import Audience, Rounds
from benchmarks.load.lecture_hall import PAGE
from benchmarks.load.page_files import files_of
from benchmarks.load.process_usage import cpu_seconds, proportional_memory
from benchmarks.load.request_samples import percentile
from benchmarks.load.submitters import new_version
from pacman_engine.runtime import current_image, images_folder
from tests import mysql
from tests.caddy import Proxy
from tests.live_site import Site
from tournament.processes.connection_limits import raise_open_file_limit

VISITORS = {
    "proxy": int(os.environ.get("SPECTATORS", "1000")),
    "direct": int(os.environ.get("DIRECT_SPECTATORS", "200")),
}
ALL_RUNS = [f"{way}-{kind}" for way in VISITORS for kind in ("public", "private", "downloads")]
RUNS = os.environ.get("SPECTATOR_RUNS", ",".join(ALL_RUNS)).split(",")
TEAMS, BLOCK_SIZE = 60, 16
ARRIVAL_SECONDS, WATCH_SECONDS, UPLOAD_INTERVAL = 60.0, 30.0, 5.0
STANDINGS_SHARE = 0.7  # the other visitors are spread over all blocks of the cross-table
CROSS_TABLE, PLAY = f"{PAGE}cross-table/", "/play/"
DOWNLOADS, DOWNLOAD_ARRIVAL_SECONDS, BYTES_PER_SECOND = 100, 10.0, 1e6
OTHER_PAGES = ("/", "/guide/", "/leaderboard/", PAGE)
Figures = Iterator[dict[str, Any]]
Files = dict[str, list[list[str]]]


def run() -> Figures:
    raise_open_file_limit(8 * max(VISITORS.values()) + 256)
    with tempfile.TemporaryDirectory() as folder, mysql.server(tcp=True) as database:
        site = Site(Path(folder), IMAGES_DIR=str(images_folder()), DATABASE_URL=database)
        site.run("manage.py", "migrate", "--verbosity=0")
        sessions = _call(site, "create", TEAMS, max(DOWNLOADS, *VISITORS.values()))
        for name in RUNS:
            way, kind = name.split("-")
            _call(site, "prepare", int(kind != "public"))
            with tempfile.TemporaryDirectory() as home, _served(site, way, Path(home)) as audience:
                files = files_of(audience.url, (PAGE, CROSS_TABLE, PLAY), sessions[0])
                if kind == "downloads":
                    yield from _downloads(name, audience, files[PLAY], sessions)
                else:
                    signed_in = sessions if kind == "private" else [""] * len(sessions)
                    visitors = signed_in[: VISITORS[way]]
                    yield from _hall(name, site, audience, files, visitors, sessions)
                yield {"name": f"{name}: errors", "value": len(audience.errors), "at_most": 0}
                print(*sorted(set(audience.errors))[:3], sep="\n", end="")


@contextmanager
def _served(site: Site, way: str, home: Path) -> Iterator[Audience]:
    """Start the site, and the proxy if `way` has one."""
    with ExitStack() as stack:
        audience = Audience(site.port)
        if way == "proxy":
            proxy = Proxy(home)
            audience = Audience(proxy.https, proxy.trust())
            settings = {"SITE_URL": audience.url, "UPSTREAM": f"127.0.0.1:{site.port}"}
            stack.enter_context(proxy.start(settings)).await_line("serving initial configuration")
        site.start(SITE_URL=audience.url, BEHIND_PROXY="auto")
        stack.callback(site.stop)
        yield audience


def _hall(
    name: str,
    site: Site,
    audience: Audience,
    files: Files,
    visitors: Sequence[str],
    members: Sequence[str],
) -> Figures:
    alone = Audience(audience.port, audience.tls)
    asyncio.run(_visit(alone, time.time(), PAGE, files[PAGE], visitors[0]))
    yield _ms(f"{name}: reference: load, one visitor", alone.loads[0])
    teams = range(int((ARRIVAL_SECONDS + WATCH_SECONDS) / UPLOAD_INTERVAL))
    uploads = [(members[number], new_version(number)) for number in teams]
    web = site.process("web")
    began, own, served = time.time(), time.process_time(), cpu_seconds(web)
    asyncio.run(_fill_hall(audience, files, visitors, uploads))
    seconds = time.time() - began
    own, served = time.process_time() - own, cpu_seconds(web) - served
    memory = proportional_memory(site.pid)
    stored = _call(site, "result_times")
    delays = [at - one for at, old, new in audience.updates for one in stored[old:new]]
    for label, values, limit in (
        (f"load of {len(visitors)}", audience.loads, 2),
        ("poll", audience.polls, 0.5),
        ("new result", delays, 10),
    ):
        yield _ms(f"{name}: {label}, p50", percentile(values, 0.5))
        yield _ms(f"{name}: {label}, p95", percentile(values, 0.95), limit)
    yield _ms(f"{name}: upload, p50", percentile(audience.uploads, 0.5))
    yield _ms(f"{name}: upload, slowest", max(audience.uploads), 2)
    yield {"name": f"{name}: requests per load", "value": 1 + sum(map(len, files[PAGE]))}
    yield {"name": f"{name}: size of a load", "value": mean(audience.sizes) / 1000, "unit": "kB"}
    played = sum(began <= at <= began + seconds for at in stored)
    yield {"name": f"{name}: pairings played meanwhile", "value": played, "at_least": 1}
    yield {"name": f"{name}: CPU of the web server", "value": served / seconds, "unit": "cores"}
    yield {"name": f"{name}: CPU of the visitors", "value": own / seconds, "unit": "cores"}
    yield {"name": f"{name}: memory without MySQL", "value": memory, "unit": "MB"}


async def _fill_hall(
    audience: Audience, files: Files, visitors: Sequence[str], uploads: list[tuple[str, bytes]]
) -> None:
    rng, start, blocks = random.Random(1), time.time() + 1, ceil(TEAMS / BLOCK_SIZE)
    end = start + ARRIVAL_SECONDS + WATCH_SECONDS
    async with asyncio.TaskGroup() as tasks:
        tasks.create_task(audience.upload(count(start, UPLOAD_INTERVAL), uploads))
        for session in visitors:
            block = f"?rows={rng.randrange(blocks)}&columns={rng.randrange(blocks)}"
            page, query = (PAGE, "") if rng.random() < STANDINGS_SHARE else (CROSS_TABLE, block)
            due = start + rng.uniform(0, ARRIVAL_SECONDS)
            tasks.create_task(audience.watch(due, end, page + query, files[page], session))


def _downloads(name: str, students: Audience, files: Rounds, sessions: Sequence[str]) -> Figures:
    others, seconds = Audience(students.port, students.tls), []
    image, start = f"/images/{current_image().sha256}.wasm", time.time() + 1

    async def open_play(number: int) -> None:
        due = start + DOWNLOAD_ARRIVAL_SECONDS * number / DOWNLOADS
        await _visit(students, due, PLAY, files, sessions[number])
        began = time.time()
        await students.download(image, sessions[number], BYTES_PER_SECOND)
        seconds.append(time.time() - began)

    async def everybody() -> None:
        async with asyncio.TaskGroup() as tasks:
            downloads = [tasks.create_task(open_play(number)) for number in range(DOWNLOADS)]
            for number in count():
                await asyncio.sleep((due := start + number / 5) - time.time())
                if all(one.done() for one in downloads):
                    break
                page = OTHER_PAGES[number % len(OTHER_PAGES)]
                tasks.create_task(_visit(others, due, page, [], sessions[0]))

    for page in OTHER_PAGES:
        asyncio.run(_visit(students, 0, page, [], sessions[0]))
    students.loads.clear()
    asyncio.run(everybody())
    students.errors += others.errors
    yield {"name": f"{name}: requests for Play", "value": 1 + sum(map(len, files))}
    yield _ms(f"{name}: load of Play, p95", percentile(students.loads, 0.95))
    yield {"name": f"{name}: slowest download", "value": max(seconds), "unit": "s"}
    yield _ms(f"{name}: other pages, p95", percentile(others.loads, 0.95), 0.5)
    yield _ms(f"{name}: other pages, slowest", max(others.loads))


async def _visit(audience: Audience, due: float, path: str, files: Rounds, session: str) -> None:
    async with audience.connection() as connection:
        await audience.load(connection, due, path, files, session)


def _call(site: Site, function: str, *numbers: int) -> Any:
    return json.loads(site.run("-m", "benchmarks.load.lecture_hall", function, *map(str, numbers)))


def _ms(name: str, seconds: float, limit: float | None = None) -> dict[str, Any]:
    target = {"at_most": 1000 * limit} if limit else {}
    return {"name": name, "value": 1000 * seconds, "unit": "ms", **target}
