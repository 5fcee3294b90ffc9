import pytest

pytest.register_assert_rewrite(
    f"{__name__}.random_term",
    f"{__name__}.term_facts",
    f"{__name__}.term_releases",
    f"{__name__}.unwatched_term",
)
