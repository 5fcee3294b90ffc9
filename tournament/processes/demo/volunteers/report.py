"""The tables that show which host computed which pairing."""

from __future__ import annotations

from collections import Counter, defaultdict

from tournament.core.plurals import counted
from tournament.domain.tournaments.models import Job, Tournament
from tournament.domain.tournaments.states import JobState
from tournament.volunteers.models import Host, Result
from tournament.volunteers.states import ValidateState

SERVER = "the server"


def format_hosts(tournament: Tournament) -> str:
    """Return the hosts that returned a valid result for each pairing, and each host's total."""
    volunteers = Host.objects.filter(user__isnull=False).select_related("user")
    hosts = {host.pk: host for host in volunteers.order_by("user__username")}
    jobs = Job.objects.filter(tournament=tournament, state=JobState.DONE).defer("spec")
    valid = _valid_hosts(tournament)
    lines = ["Which host computed which pairing"]
    totals: Counter[int] = Counter()
    shared = rechecked = server_only = 0
    for job in jobs.select_related("first__team", "second__team").order_by("pk"):
        own = [pk for pk in hosts if pk in valid[job.key]]
        by_server = not own or len(own) < len(valid[job.key])
        totals.update(own)
        shared += len(own) > 1
        rechecked += by_server and bool(own)
        server_only += not own
        names = [str(hosts[pk]) for pk in own] + [SERVER] * by_server
        pairing = f"{job.first.team.name} v {job.second.team.name}"
        lines.append(f"  {pairing:<38} {' and '.join(names)}")
    lines += ["", "Total per host"]
    for pk, host in hosts.items():
        label = f"{host} (volunteer {host.user})"
        lines.append(f"  {label:<38} {counted(totals[pk], 'pairing')}")
    return "\n".join(
        [
            *lines,
            f"Two hosts computed {counted(shared, 'pairing')} independently, with identical "
            "results.",
            f"The server played {counted(server_only, 'pairing')} alone, and re-ran {rechecked} to "
            "confirm a host's result.",
            "It checked the moves of every match against the rules.",
        ]
    )


def _valid_hosts(tournament: Tournament) -> defaultdict[str, set[int]]:
    """Return the IDs of the hosts with a valid result, by job key. The server is one of the hosts.

    Unlike `Job.hosts`, this includes results that arrived after the job had finished.
    """
    results = Result.objects.filter(
        workunit__batch=tournament.slug, validate_state=ValidateState.VALID
    )
    found = defaultdict(set)
    for key, host in results.values_list("workunit__label", "host"):
        found[key].add(host)
    return found
