"""Tests that typed dates are accepted if they are unambiguous and rejected otherwise."""

from datetime import date

import pytest
from django.core.exceptions import ValidationError

from tournament.classroom.series.schedule_text import read_dates, write_dates

TODAY = date(2026, 10, 23)
SPELLINGS = {
    "2027-02-12": [
        "12 Feb",
        "12th February 2027",
        "the 12th of February",
        "Friday 12 February 2027",
        "Fri, Feb 12th, 2027",
        "12 Feb (Fri)",
        "Feb. 12, 2027",
        "12. 2. 2027",
        "12.2.",
        "12.02.27",
        "12-Feb-27",
        "12-FEB-2027",
        "2027/2/12",
        "2027.02.12.",
        "20270212",
        "2027-02-12 00:00:00",
        "12. Februar 2027",
        "12 février",
        "12 de febrero de 2027",
        "2027年2月12日",
        "12 Feb (Carnival)",
    ],
    "2027-02-13": ["2/13/2027", "13/2/2027", "13-02-2027", "2/13/27", "2/13"],
    "2027-03-03": ["3/3/2027"],
    "2027-09-12": ["12 Sept 2027"],
    "2028-02-29": ["29 Feb"],
    "2027-02-12 to 2027-02-13": [
        "2027-02-12, 2027-02-13,",
        "2027-02-12, 2027-02-13.",
        "2027-02-13 2027-2-12",
        "12.2.2027;13.02.2027",
        "12 February 2027 to 13 feb 2027",
        "February 12, 2027\nFeb 13, 2027",
        "2027-02-12\N{EN DASH}2027-02-13",
        "2027-02-12-2027-02-13",
        "2027-02-12..2027-02-13",
        "12 Feb, 2027-02-13",
        "12-Feb-13-Feb",
        "2027-02-12/2027-02-13",
        "- 12 Feb\n- 13 Feb",
        "Reading week: Feb 12-13",
        "Exam: 12 Feb; open day: 13 Feb",
        "du 12 au 13 février 2027",
        "vom 12. bis 13. Februar",
        "Feb 12 13 Feb",
    ],
    "2026-12-24 to 2027-01-06": [
        "Dec 24 - Jan 6",
        "24.12.2026-06.01.2027",
        "24.12.-6.1.",
        "12/24/2026 - 1/6/2027",
        "24/12 to 6/1",
        "from 24 Dec until 6 Jan 2027",
        "24 Dec 2026-6 Jan",
    ],
    "2026-12-24 to 2026-12-31": ["24-31 December 2026", "Dec 24-31, 2026", "24.-31.12.2026"],
    "2026-10-20 to 2026-10-30": ["Oct 20 - Oct 30"],
    "2028-03-05, 2028-03-12, 2028-03-19": ["5, 12 and 19 March 2028", "March 5, 12 & 19, 2028"],
    "2026-12-24 to 2026-12-26, 2027-01-15": ["2027-01-15, 24-26 December"],
}


@pytest.mark.parametrize("days", SPELLINGS)
def test_unambiguous_spellings_are_accepted(days):
    found = {text: write_dates(read_dates(text, TODAY)) for text in [days, *SPELLINGS[days]]}
    assert found == dict.fromkeys(found, days)


@pytest.mark.parametrize(
    "text",
    [
        "1/2/2027",
        "1/2/2027, 13/2/2027, 2/14/2027",
        "2027-02-30",
        "13/13/2027",
        "0/0/0000",
        "soon",
        "12",
        "February 2027",
        "12 Feb 27",
        "Feb 12 27",
        "Mondays: Feb 1-28",
        "Feb 1-28 (except weekends)",
        "12 Feb (Mon)",
        "2027-02-12 18:00",
        "5, 2027-02-12",
        "12 Feb to",
        "Friday 12 February 2026",
        "2026-12-30 to 2026-01-06",
        "Mar 10 - Mar 3",
        "31-24 December",
        "2027-01-01 to 2072-01-01",
        "2027-01-01 to 2027-12-31, 2028-01-01 to 2028-12-31",
    ],
)
def test_ambiguous_reversed_and_oversized_lists_are_rejected(text):
    with pytest.raises(ValidationError):
        read_dates(text, TODAY)
