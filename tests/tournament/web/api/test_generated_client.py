"""Tests that a client generated from the OpenAPI schema can run a tournament on a real site."""

import subprocess
import sys

import pytest

from tests.live_site import Site
from tests.subprocesses import WAIT_TIMEOUT

SET_UP = """
from tests import seed_site
from tests.tournament.web.api.clients import token_for
from tournament.domain.accounts.models import User

seed_site.people()
seed_site.teams("bob", "Owls", "baseline", "eve", "Hares", "baseline")
print(*(token_for(User.objects.get(username=name)) for name in ("ada", "bob")))
"""
USE_CLIENT = """
import io, sys, zipfile
from generated import AuthenticatedClient, models
from generated.api.submissions import create_submission, download_submission
from generated.api.tournaments import create_tournament, publish_results, start_tournament
from generated.types import File

url, *tokens = sys.argv[1:]
staff, student = (AuthenticatedClient(url, one, httpx_args={"trust_env": False}) for one in tokens)

settings = models.NewTournament.from_dict({"name": "Cup", "results": "hidden", "length": 40})
cup = create_tournament.sync("first", client=staff, body=settings)
assert (cup.state, cup.to_dict()["results"]) == ("draft", "hidden"), cup
cup = start_tournament.sync(cup.slug, client=staff)
assert cup.state in ("running", "finished"), cup
cup = publish_results.sync(cup.slug, client=staff, body=models.PublishOptions(confirm=True))
assert cup.to_dict()["results"] != "hidden", cup

code = b"def createTeam(first, second, is_red): pass\\n"
upload = models.CreateSubmissionBody(file=File(io.BytesIO(code), "myTeam.py"))
submission = create_submission.sync("first", client=student, body=upload)
source = download_submission.sync(submission.id, client=student)
assert zipfile.ZipFile(source.payload).read("myTeam.py") == code
"""


@pytest.mark.stack
def test_a_generated_client_starts_and_publishes_a_tournament(tmp_path):
    def python(*arguments):
        command = [sys.executable, *arguments]
        done = subprocess.run(
            command, cwd=tmp_path, capture_output=True, text=True, timeout=WAIT_TIMEOUT
        )
        assert done.returncode == 0, done.stdout + done.stderr

    (tmp_path / "config.yaml").write_text(f"post_hooks: []\nhttp_timeout: {WAIT_TIMEOUT:.0f}\n")
    with Site(tmp_path, WHOLE_MATCHES="0") as site:
        tokens = site.run("manage.py", "shell", "--command", SET_UP).split()[-2:]
        python(
            *("-m", "openapi_python_client", "generate", "--fail-on-warning", "--meta", "none"),
            *("--url", f"{site.url}/api/v1/openapi.json"),
            *("--config", "config.yaml", "--output-path", "generated"),
        )
        ready = "SELECT COUNT(*) FROM agents_agent WHERE state = 'ready'"
        site.wait_for(lambda: site.value(ready) == 2, "both submissions are accepted")
        python("-c", USE_CLIENT, site.url, *tokens)
