import pytest

pytest.register_assert_rewrite("tests.tournament.classroom.grades.random_term")
