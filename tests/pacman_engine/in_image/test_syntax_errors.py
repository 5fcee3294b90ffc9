"""Tests that the browser's engine API reports a syntax error instead of a forfeited match."""

from __future__ import annotations

import pytest

from pacman_engine.teams.upload.archive import TeamArchive
from tests.pacman_engine.in_image.test_browser_api import (
    BOARD,
    GREEDY,
    MATCH,
    SOURCE,
    play,
    send_request,
)

BROKEN = b"x = 1\nif x\n    pass\n"


def upload(main: bytes = SOURCE, **modules: bytes) -> bytes:
    files = {"myTeam.py": main, **{f"{name}.py": text for name, text in modules.items()}}
    return TeamArchive(files, "myTeam.py").to_zip()


def run(code: bytes, updates=None):
    return send_request("play", {"upload": code, "opponent": GREEDY.to_zip()}, updates, match=MATCH)


def location(response) -> tuple[str, int]:
    assert "film" not in response
    frame = response["fault"]["traceback"][-1]
    assert frame["file"] in response["refused"]
    assert str(frame["line"]) in response["refused"]
    return frame["file"], frame["line"]


def in_choose_action(statement: bytes) -> bytes:
    return SOURCE.replace(b"print(", statement + b"; print(")


@pytest.mark.parametrize(
    ("code", "line", "hint"),
    [
        (BROKEN, 2, "syntax-error"),
        (b"if 1:\npass\n", 2, "bad-indentation"),
        (b"if 1:\n        x = 1\n\ty = 2\n", 3, "mixed-indentation"),
        (b"return 1\n", 1, "syntax-error"),
    ],
)
def test_a_syntax_error_is_reported_before_the_first_update(code, line, hint):
    response = run(upload(code + SOURCE), updates := [])
    assert location(response) == ("myTeam.py", line)
    assert response["fault"]["hint"].endswith(f"[{hint}]")
    assert updates == []


@pytest.mark.parametrize("main", [b"import plans\n" + SOURCE, in_choose_action(b"import plans")])
def test_a_syntax_error_in_an_imported_file_names_that_file(main):
    assert location(run(upload(main, plans=BROKEN))) == ("plans.py", 2)


@pytest.mark.parametrize("end", [b"", b"if __name__ == '__main__':\n    import train\n"])
def test_a_file_that_is_never_imported_does_not_block_the_match(end):
    assert run(upload(SOURCE + end, train=BROKEN))["film"]["moves"] > 0


@pytest.mark.parametrize("statement", [b"eval('1 +')", b"raise SyntaxError('mine')"])
def test_a_syntax_error_that_running_code_raises_is_a_crash(statement):
    played = run(upload(in_choose_action(statement)))
    assert played["fault"]["message"].startswith("SyntaxError")
    assert played["film"]["end"]["winner"] == "red"


def test_a_recorded_match_is_not_repeated_with_a_syntax_error():
    files = {"upload": upload(BROKEN + SOURCE), "opponent": GREEDY.to_zip()}
    response = send_request("debug", files, updates := [], replay=play()["replay"], side="blue")
    assert location(response) == ("myTeam.py", 2)
    assert updates == []


@pytest.mark.parametrize(("broken", "name"), [("old", "Draft 3"), ("new", "Draft 8")])
def test_a_comparison_names_the_broken_version_and_marks_only_the_open_one(broken, name):
    files = {"old": upload(), "new": upload(), "opponent-0": GREEDY.to_zip()}
    response = send_request(
        "compare",
        {**files, broken: upload(BROKEN + SOURCE)},
        updates := [],
        names=["Draft 3", "Draft 8"],
        versions=[{"name": "agent.zip", "main": "myTeam.py"}] * 2,
        opponents=1,
        layouts=[[BOARD.name, BOARD.text]],
        seed="1",
        pairs=[],
        game={"length": 1200},
    )
    assert name in response["refused"]
    assert "myTeam.py" in response["refused"]
    assert bool(response["fault"]["traceback"]) == (broken == "new")
    assert updates == []
