"""The limits of the preview of an import of submissions."""

from types import SimpleNamespace

from tournament.web.submission_import.review_page import MAX_QUESTIONS, ImportReview
from tournament.web.submission_import.review_rows import SubmissionRow


def test_a_row_names_three_files():
    files = SubmissionRow(
        SimpleNamespace(found=SimpleNamespace(files=dict.fromkeys("abcde")))
    ).files
    assert (list(files), files.omitted) == (["a", "b", "c"], 2)


def test_an_unanswered_question_is_shown_even_if_there_are_too_many():
    unanswered = SimpleNamespace(answer="")
    plan = SimpleNamespace(questions=[*[SimpleNamespace(answer="yes")] * MAX_QUESTIONS, unanswered])
    questions = ImportReview(plan, download=None).questions
    assert (next(iter(questions)), questions.omitted) == (unanswered, 1)
