"""Settings of a BOINC project: URLs, keys, delays, quotas and validation rules."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

__all__ = ["ProjectSettings"]


@dataclass(frozen=True, slots=True)
class ProjectSettings:
    """The configuration of a BOINC project. All delays are in seconds.

    URLs and apps:

    - `master_url` must end with a slash and have a dot in its host name. The other URLs default to
      paths below it.
    - `upload_url` and `download_url` are URL prefixes.
    - `programs` maps a workunit's app to the apps that can compute it, in order of preference. A
      host gets the first app that has a version for its platform. An app that is not listed
      computes its own workunits.

    Keys:

    - `public_key` is the text of the public code-signing key.
    - `key_signatures` maps the text of each former key to that key's signature of the current key.
    - `secret` is the HMAC key for tokens and random choices. Only the server may know it.

    Validation:

    - `quorum` is the number of different owners whose results must agree.
    - After `reliable_after` consecutive valid results, a trusted host needs no confirmation. With a
      streak of n valid results, one result in n is still spot-checked.
    - `replay_share` is the fraction of workunits that the server also computes.
    - `believe_all` accepts a single result from any host. It is only for standalone projects, where
      the operator owns every host.

    Work per host:

    - A host gets `horizon` seconds of work per core.
    - The limits are `most_per_cpu` results in progress per core, `most_per_request` results per
      reply, and `daily_quota` results per core and day.
    - An owner who failed, aborted or missed a workunit can get it again after `retake_delay`. The
      delay doubles each time.

    Retention of finished workunits:

    - Files are kept for `delete_delay`.
    - Rows are kept until `purge_delay` after the last deadline of the workunit's results. 0 keeps
      them permanently.
    """

    name: str
    master_url: str
    secret: bytes = field(repr=False)
    public_key: str = ""
    key_signatures: Mapping[str, str] = field(default_factory=dict)
    programs: Mapping[str, Sequence[str]] = field(default_factory=dict)
    scheduler_url: str = ""
    upload_url: str = ""
    download_url: str = ""
    request_delay: float = 2.0
    next_rpc_delay: float = 30.0
    refusal_delay: float = 240.0
    quorum: int = 2
    reliable_after: int = 10
    replay_share: float = 0.05
    believe_all: bool = False
    horizon: float = 90.0
    most_per_cpu: int = 8
    most_per_request: int = 16
    daily_quota: int = 1000
    retake_delay: float = 300.0
    trusted_wait: float = 60.0  # seconds before trusted hosts may take a `for_trusted` result
    delete_delay: float = 3600.0
    purge_delay: float = 30 * 86_400.0

    @property
    def urls(self) -> tuple[str, str, str]:
        return (
            self.scheduler_url or f"{self.master_url}scheduler",
            self.upload_url or f"{self.master_url}file_upload_handler/",
            self.download_url or f"{self.master_url}download/",
        )
