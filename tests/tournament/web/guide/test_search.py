"""Tests that the guide's search finds the right section for questions in everyday language."""

from __future__ import annotations

import re
from concurrent.futures import ThreadPoolExecutor

import pytest

from tournament.web.guide.contents import Reader
from tournament.web.guide.search import index
from tournament.web.guide.search.ranking import search


def links(question, visitor=Reader.STUDENT):
    return [result.location.link for result in search(question, visitor)[1]]


def first_excerpt(question):
    return re.sub("</?mark>", "", search(question)[1][0].passage)


@pytest.mark.parametrize(
    "question",
    [
        "getLegalActions",
        "get_legal_actions",
        "getlegalactions",
        "GETLEGALACTIONS",
        "getLegalAction",
    ],
)
def test_a_method_is_found_in_every_naming_style(question):
    assert links(question)[0].startswith("api.md")
    assert first_excerpt(question).startswith("getLegalActions")


@pytest.mark.parametrize(
    ("question", "link"),
    [
        ("how do I submit", "submitting.md#submit-your-agent"),
        ("add teammate", "submitting.md#add-a-teammate"),
        ("infinite loop", "troubleshooting.md#timeouts-and-infinite-loops"),
        ("how does scoring work", "rules.md#scoring-and-winning"),
        ("run locally", "getting-started.md#run-matches-locally"),
        *(
            (question, "getting-started.md#use-vs-code-pycharm-pytest-or-a-notebook")
            for question in ("vscode", "pycharm autocomplete", "pytest", "jupyter", "unit tests")
        ),
        ("forgot password", "submitting.md#reset-a-forgotten-password"),
        ("minimax", "recipes.md#simulate-moves-for-minimax-expectimax-or-mcts"),
        ("where does my agent start?", "rules.md#the-board"),
        ("numpy", "rules.md#numpy"),
        ("memory limit", "rules.md#limits"),
        ("leaderboard", "ratings.md#read-the-leaderboard"),
        ("submit", "submitting.md#submit-your-agent"),
        ("is saving the same as submitting", "getting-started.md#save-your-work"),
        ("submit from the cli", "terminal.md#submit-in-four-commands"),
        ("does git push submit", "terminal.md#submit-on-push"),
        ("where do I get an API key", "terminal.md#create-a-token"),
        ("is there a REST API", "rest-api.md#first-request"),
        ("how do I stop boinc", "volunteers.md#stop-volunteering"),
        ("do power pellets stack", "rules.md#moving-eating-and-capsules"),
        ("KeyError: (3, 5)", "troubleshooting.md#keyerror"),
        ("illegal actoin", "troubleshooting.md#common-errors"),
        ("SITE_URL", "settings.md#web-server"),
        (
            "AttributeError: 'NoneType' object has no attribute 'pos'",
            "troubleshooting.md#common-errors",
        ),
    ],
)
def test_the_first_result_answers_the_question(question, link):
    assert links(question)[0] == link


@pytest.mark.parametrize(
    ("link", "questions"),
    [
        ("grading.md#pilot-week", ["pilot week", "practice week", "ungraded week", "ungraded run"]),
        (
            "grading.md#best-runs-of-a-repeating-tournament",
            ["drop the lowest week", "drop the worst run", "ignore the worst week"],
        ),
        ("people.md#split-a-team", ["split a team", "break up a team", "divide a team"]),
    ],
)
def test_an_instructors_question_is_answered_even_before_signing_in(link, questions):
    for question in questions:
        assert links(question, Reader.INSTRUCTOR)[0] == link, question
        assert link in links(question)[:3], question


@pytest.mark.parametrize(
    ("question", "synonymous"),
    [
        ("submit my agent", "uploading my bot"),
        ("submit my agent", "hand in my agent"),
        ("capsule", "power pellets"),
        ("how is the rating computed", "how is the Elo computed"),
    ],
)
def test_synonyms_find_the_same_section(question, synonymous):
    assert links(question)[0] == links(synonymous)[0]


@pytest.mark.parametrize("name", ["getFood", "getOpponents", "getWalls", "numCarrying"])
def test_a_question_about_an_identifier_shows_its_row_in_the_api_reference(name):
    assert first_excerpt(f"what does {name} return").startswith(f"{name} · ")


@pytest.mark.parametrize("word", ["elo", "scoring", "forfeits", "baseline", "sandbox"])
def test_one_word_finds_the_students_section_about_that_word(word):
    location = search(word)[1][0].location
    assert location.reader == Reader.STUDENT
    assert word in location.section.title.lower()


@pytest.mark.parametrize("typed", ["illegal actoin", "how do I stop volunteerng"])
def test_a_corrected_question_has_the_same_results_as_the_correct_one(typed):
    ((wrong, right),) = search(typed)[0].corrections.items()
    assert links(typed) == links(typed.replace(wrong, right))


def test_question_words_tell_similar_questions_apart():
    assert links("where do we see our grades")[0] == "submitting.md#see-your-grade"
    assert links("when do we get our grades")[0] == "submitting.md#see-your-grade"


def test_a_question_that_repeats_a_title_shows_the_first_steps_of_that_section():
    assert first_excerpt("submit agent").startswith("Open My team. Upload")


@pytest.mark.parametrize(
    ("word", "corrections"),
    [("pasword", {"pasword": "password"}), ("filename", {"filename": "file name"}), ("corth", {})],
)
def test_typos_and_compounds_are_corrected_but_other_words_are_not(word, corrections):
    assert search(word)[0].corrections == corrections


def test_a_name_with_inner_capitals_is_found_in_lower_case():
    assert links("ipad")[0] == links("iPad")[0] == "getting-started.md#supported-browsers"


@pytest.mark.django_db
def test_pages_for_the_visitors_role_come_first(anonymous, client_of, ada, bob):
    def first_page(client):
        page = client.get("/guide/search/", {"q": "extension"}).text
        return re.search(r'<h2><a href="/guide/([\w-]+)/', page)[1]

    assert first_page(anonymous) == first_page(client_of(bob)) == "submitting"
    assert first_page(client_of(ada)) == "tournaments"


def test_example_questions_belong_to_sections_that_exist():
    sections = {location.link for location in index.locations()}
    assert index.example_questions().keys() - sections == set()


def test_matches_are_marked_and_the_rest_of_an_excerpt_is_escaped():
    assert "<mark>PriorityQueue</mark>" in search("PriorityQueue")[1][0].passage
    excerpt = first_excerpt("git merge conflict markers")
    assert "&lt;" in excerpt
    assert "<" not in excerpt


@pytest.mark.parametrize(
    "question",
    ["", '"', "the", "a* OR (", "NEAR(", "\0", "ß" * 500, "food* getFoo", "_ __", "²", "提交", "İ"],
)
def test_any_text_is_a_valid_question(question):
    assert isinstance(links(question), list)


def test_threads_can_search_at_the_same_time():
    with ThreadPoolExecutor(4) as pool:
        results = list(pool.map(links, ["time limit"] * 16))
    assert results == [links("time limit")] * 16


@pytest.mark.django_db
def test_the_page_reports_corrected_and_unknown_words(anonymous):
    def page(question):
        return anonymous.get("/guide/search/", {"q": question}).text

    assert 'data-corrected="leaderboard"' in page("leaderbord")
    assert "data-unknown" in page("leaderboard qqqqqq")
    assert not re.search(
        "data-corrected|data-unknown", page("why isn't my team on the leaderboard")
    )


@pytest.mark.django_db
def test_the_page_lists_results_only_if_there_are_any(anonymous):
    text = anonymous.get("/guide/search/", {"q": "getFood"}).text
    assert 'href="/guide/api/#' in text
    assert 'value="getFood"' in text
    assert 'class="answers"' in text
    assert 'class="answers"' not in anonymous.get("/guide/search/", {"q": "qqqqqq"}).text
