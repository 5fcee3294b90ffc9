import itertools

import pytest

from tests.tournament.classroom.submission_downloads.downloads import Result, write


@pytest.fixture(params=["download.zip", "download"])
def read(request, tmp_path):
    """Return a function that reads files as a download, both zipped and unpacked."""
    numbers = itertools.count()
    return lambda files, **options: Result(
        write(tmp_path / str(next(numbers)) / request.param, files), **options
    )
