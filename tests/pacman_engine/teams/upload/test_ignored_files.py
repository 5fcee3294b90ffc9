"""Tests that files which Git ignores are left out of an upload, unless the agent uses them."""

import io
import zipfile

import pytest

from pacman_engine.teams.upload.archive import ArchiveError, read_files, read_upload
from pacman_engine.teams.upload.gitignore import IgnoreRules

TEAM = "import os\ndef createTeam(a, b, c): pass\n"


def write(folder, files):
    for path, text in files.items():
        (folder / path).parent.mkdir(parents=True, exist_ok=True)
        (folder / path).write_text(text)
    return folder


def zipped(files, prefix=""):
    buffer = io.BytesIO()
    with zipfile.ZipFile(buffer, "w") as archive:
        for path, text in files.items():
            archive.writestr(prefix + path, text)
    return read_upload(buffer.getvalue(), "team.zip")


def test_a_folder_and_its_zip_lose_the_same_files(tmp_path):
    files = {
        "myTeam.py": TEAM + "os.environ  # see 'secrets.json'\nopen('weights.json')",
        "train.py": "import keys\nopen('secrets.json')",
        ".gitignore": "*.json\n.env\nkeys.py\nwandb/\n",
        "lib/.gitignore": "*.txt\n!table.txt\n",
        **dict.fromkeys(["secrets.json", "weights.json", ".env", "keys.py", "wandb/run/a.txt"], ""),
        **dict.fromkeys(["lib/notes.txt", "lib/table.txt"], ""),
    }
    team = read_files(write(tmp_path, files))
    assert set(team.files) == {"myTeam.py", "train.py", "weights.json", "lib/table.txt"}
    assert "secrets.json" in team.remarks[0]
    assert team == zipped(files) == zipped(files, "repo/")


@pytest.mark.parametrize(
    ("code", "needed"),
    [
        ("import local; print(f'{count}n')", "local.py"),
        ("open('data/Model.bin')", "data/model.bin"),
        ("open(os.path.join('data', 'model.bin'))", "data/model.bin"),
        ("open(f'weights_{side}.json')", "weights_red.json"),
        ("open('q%d.json' % index)", "q2.json"),
        ("open('weights_' + side + '.json')", "weights_red.json"),
        ("name = 'attack'; open(f'{name}.json')", "attack.json"),
        ("open(str(index) + '.json')", "0.json"),
        ("glob('*.npy')", "first.npy"),
        ("os.listdir('models')", "models/best.dat"),
        ("open('config.ini')", "net.bin"),
    ],
)
def test_an_ignored_file_that_the_agent_uses_is_kept(code, needed):
    files = {"myTeam.py": TEAM + code, "config.ini": "model = net.bin", needed: ""}
    private = {".gitignore": "*\n!config.ini", "secrets.json": "", "data/secrets.json": ""}
    assert set(zipped(files | private).files) == set(files)


def test_ignored_files_do_not_count_towards_the_limits():
    logs = {f"runs/{number}.csv": "" for number in range(600)}
    team = zipped({"myTeam.py": TEAM, "README.md": "", ".gitignore": "runs", **logs})
    assert set(team.files) == {"myTeam.py", "README.md"}


def test_an_ignored_copy_of_the_agent_does_not_make_the_main_file_ambiguous():
    team = zipped({"src/myTeam.py": TEAM, "old/myTeam.py": TEAM + "#", ".gitignore": "/old/"})
    assert team.files == {"myTeam.py": TEAM.encode()}


def test_the_rules_of_the_enclosing_repository_apply_to_a_folder(tmp_path):
    files = {"team/myTeam.py": TEAM, "team/key.txt": "", "team/notes.md": ""}
    write(tmp_path, {**files, ".gitignore": "/team/key.txt\nteam/\n"})
    assert "key.txt" in read_files(tmp_path / "team").files
    (tmp_path / ".git").mkdir()
    assert set(read_files(tmp_path / "team").files) == {"myTeam.py", "notes.md"}


def test_rules_that_match_nothing_leave_the_digest_unchanged():
    files = {"myTeam.py": TEAM, "secrets.json": ""}
    assert zipped({**files, ".gitignore": "*.tmp"}).sha256 == zipped(files).sha256


def test_an_enormous_ignore_file_is_refused():
    with pytest.raises(ArchiveError, match="gitignore"):
        zipped({"myTeam.py": TEAM, ".gitignore": "a\n" * 200_000})


@pytest.mark.parametrize(
    ("rules", "ignored", "kept"),
    [
        ("key", "a/key/b", "keys"),
        ("/key", "key", "a/key"),
        ("key/", "a/key/b", "a/key"),
        ("a/*.txt", "a/b.txt", "a/b/c.txt"),
        ("a/**/z", "a/z", "b/a/z"),
        ("**/a/z", "b/c/a/z", "a/b/z"),
        ("a/**", "a/b/c", "a"),
        ("a/*\n!a/b", "a/c", "a/b"),
        ("a/\n!a/b", "a/b", "b"),
        ("#a\n\\#b", "#b", "#a"),
        ("\ufeffa  \r\n", "a", "a  "),
        ("[^a]\\*", "b*", "bc"),
        ("*a" * 40 + "b", "a" * 200 + "b", "a" * 200),
    ],
)
def test_patterns_follow_the_rules_of_git(rules, ignored, kept):
    found = IgnoreRules({".gitignore": rules.encode()})
    assert (found.ignores(ignored), found.ignores(kept)) == (True, False)
