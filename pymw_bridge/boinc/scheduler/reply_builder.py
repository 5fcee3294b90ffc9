"""Builds the work section of a scheduler reply: apps, files, workunits and results."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from pymw_bridge.boinc.protocol.reply import (
    ExpectedFile,
    FileRef,
    SchedulerReply,
    SentApp,
    SentAppVersion,
    SentFile,
    SentResult,
    SentWorkunit,
)
from pymw_bridge.boinc.rows import AppFile, AppVersion, Assignment, InputFile
from pymw_bridge.boinc.settings import ProjectSettings
from pymw_bridge.boinc.task_documents import RESULT_NAME
from pymw_bridge.boinc.transfer.compression import SUFFIX
from pymw_bridge.boinc.transfer.tokens import download_token, upload_token

__all__ = ["FLOPS", "GzippedNbytes", "add_work", "never_gzipped", "output_name"]

FLOPS = 1e9
"""The nominal speed of every app version, in floating-point operations per second.

Clients divide a workunit's operation counts by this speed, which gives back the time estimates and
limits that the server set in seconds.
"""


GzippedNbytes = Callable[[AppFile | InputFile], int]


def never_gzipped(_file: AppFile | InputFile) -> int:
    """Return 0 as the compressed size of any file, for projects that store no compressed copies."""
    return 0


def output_name(result_name: str) -> str:
    """Return the physical file name of a result's only output file."""
    return f"{result_name}_0"


def add_work(
    reply: SchedulerReply,
    assignments: Sequence[Assignment],
    versions: Mapping[str, AppVersion],
    settings: ProjectSettings,
    *,
    skew: float = 0.0,
    gzipped_nbytes: GzippedNbytes = never_gzipped,
) -> SchedulerReply:
    """Return a copy of the reply with the assignments and the apps and files that they need.

    `versions` maps workunit app names to app versions. The client sees each workunit as belonging
    to the app of that version. `gzipped_nbytes` returns the size of a file's compressed copy.
    `skew` is the number of seconds that the client's clock is ahead, and is added to the deadlines.
    """
    describer = _FileDescriber(settings, gzipped_nbytes)
    used = {each.id: each for each in (versions[one.workunit.app_name] for one in assignments)}
    sent = list(used.values())
    return replace(
        reply,
        apps=tuple(SentApp(each.app_name, each.friendly_name) for each in sent),
        app_versions=tuple(_sent_version(each) for each in sent),
        files=(*describer.app_files(sent), *describer.input_files(assignments)),
        outputs=tuple(describer.output(each) for each in assignments),
        workunits=tuple(_sent_workunit(each, versions) for each in assignments),
        results=tuple(_sent_result(each, versions, skew) for each in assignments),
    )


@dataclass(frozen=True, slots=True)
class _FileDescriber:
    """Builds the file descriptions of a reply, including their download and upload URLs."""

    settings: ProjectSettings
    gzipped_nbytes: GzippedNbytes

    def app_files(self, versions: Iterable[AppVersion]) -> Iterable[SentFile]:
        files = {file.name: file for version in versions for file in version.files}
        for file in files.values():
            yield SentFile(
                name=file.name,
                urls=(self._public(file.name),),
                nbytes=file.nbytes,
                executable=file.main_program,
                signature=file.signature,
                **self._gzipped(file),
            )

    def input_files(self, assignments: Iterable[Assignment]) -> Iterable[SentFile]:
        """Yield each distinct input file of the assigned workunits.

        A file marked `private` has one URL per result, because each URL contains that result's
        download token.
        """
        files: dict[str, InputFile] = {}
        urls: dict[str, list[str]] = {}
        for each in assignments:
            for file in each.workunit.files:
                files.setdefault(file.name, file)
                url = self._private(each, file) if file.private else self._public(file.name)
                if url not in urls.setdefault(file.name, []):
                    urls[file.name].append(url)
        for name, file in files.items():
            yield SentFile(
                name,
                tuple(urls[name]),
                file.nbytes,
                file.md5,
                sticky=file.sticky,
                **({} if file.private else self._gzipped(file)),
            )

    def output(self, each: Assignment) -> ExpectedFile:
        name = each.result.name
        token = upload_token(self.settings.secret, name)
        url = f"{self.settings.urls[1]}{name}/{token}"
        return ExpectedFile(output_name(name), each.workunit.max_output, (url,))

    def _gzipped(self, file: AppFile | InputFile) -> dict[str, Any]:
        nbytes = self.gzipped_nbytes(file)
        urls = (self._public(file.name + SUFFIX),)
        return {"gzipped_urls": urls, "gzipped_nbytes": nbytes} if nbytes else {}

    def _public(self, name: str) -> str:
        return f"{self.settings.urls[2]}{name}"

    def _private(self, each: Assignment, file: InputFile) -> str:
        token = download_token(self.settings.secret, each.result.name)
        return f"{self.settings.urls[2]}{each.result.name}/{token}/{file.name}"


def _sent_version(version: AppVersion) -> SentAppVersion:
    return SentAppVersion(
        app_name=version.app_name,
        version_num=version.number,
        platform=version.platform,
        api_version=version.api_version,
        flops=FLOPS,
        file_refs=tuple(
            FileRef(file.name, file.open_name, main_program=file.main_program)
            for file in version.files
        ),
    )


def _sent_workunit(each: Assignment, versions: Mapping[str, AppVersion]) -> SentWorkunit:
    workunit = each.workunit
    return SentWorkunit(
        name=workunit.name,
        app_name=versions[workunit.app_name].app_name,
        rsc_fpops_est=workunit.seconds_estimate * FLOPS,
        rsc_fpops_bound=workunit.seconds_bound * FLOPS,
        rsc_memory_bound=workunit.memory_bound,
        rsc_disk_bound=workunit.disk_bound,
        file_refs=tuple(FileRef(file.name, file.open_name) for file in workunit.files),
    )


def _sent_result(each: Assignment, versions: Mapping[str, AppVersion], skew: float) -> SentResult:
    version = versions[each.workunit.app_name]
    return SentResult(
        name=each.result.name,
        wu_name=each.workunit.name,
        report_deadline=each.result.deadline + skew,
        platform=version.platform,
        version_num=version.number,
        file_refs=(FileRef(output_name(each.result.name), RESULT_NAME),),
    )
