"""Tests that the platform's course total is the total here, unless an instructor decides not."""

from tests.tournament.classroom.lti.book import CREATED, TOTAL
from tests.tournament.classroom.lti.steps import in_both, path_of, submit
from tournament.classroom.grades.comparison.preview import NO_TEAM
from tournament.classroom.lti.models import Transfer
from tournament.results.notices.models import Notice


@in_both
def test_accepting_every_default_gives_the_platform_the_weighted_total(book, platform):
    contest = book.add("Contest", amuller=6, lwei=0, is_released=False)
    report = book.add(amuller=20, lwei=0, is_released=False)
    book.weigh({contest: 3, report: 1})
    for column in (contest, report):
        page = submit(book.staff.get(f"/gradings/{column.pk}/publish/"), only=NO_TEAM)
        assert path_of(page) == TOTAL
        book.finish(submit(page))
    assert platform.course_total(platform.anna) == (47.5, 100)


def test_columns_with_other_shares_are_confirmed_once_for_each_weighting(book, report, moodle):
    quiz = book.add("Quiz", amuller=5)
    book.weigh({report: 3, quiz: 1})
    assert (submit(book.preview(report)).status_code, moodle.scores) == (422, [])
    book.send_anyway(report)
    book.send(quiz)
    assert len(moodle.scores) == 3
    book.weigh({report: 2, quiz: 1})
    assert submit(book.preview(quiz)).status_code == 422


def test_a_total_without_a_released_column_needs_confirmation(book, report, moodle):
    book.weigh({report: 2})
    book.add("Final", amuller=20, lwei=20)
    assert (submit(book.preview(None)).status_code, moodle.scores) == (422, [])
    book.send_anyway(None)
    assert moodle.grades(CREATED) == {"amuller": 87.5, "lwei": 0}


def test_a_queued_total_waits_for_a_weight_and_says_so_once(book, report, moodle, ada):
    book.weigh({report: 2})
    page = submit(book.preview(None))
    final = book.add("Final", amuller=20, lwei=20)
    for _ in range(3):
        book.clock.shift(86_400)
        book.run()
    assert (moodle.scores, Transfer.objects.get().is_over) == ([], False)
    assert "Final" in Notice.objects.get(user=ada).sentence
    assert "Final" in book.staff.get(path_of(page)).context["card"].warnings[0]
    book.weigh({report: 2, final: 0})
    book.finish(page)
    assert moodle.grades(CREATED) == {"amuller": 87.5, "lwei": 0}
