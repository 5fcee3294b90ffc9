"""A helper that checks a page with axe-core's accessibility rules."""

from __future__ import annotations

from axe_playwright_python.sync_playwright import Axe
from playwright.sync_api import Page

FINISH_TRANSITIONS = """() => document.getAnimations()
    .filter((animation) => animation instanceof CSSTransition)
    .forEach((transition) => transition.finish())"""


def axe_violations(page: Page) -> list[str]:
    """Return the rule, the element and the reason for each violation on the page."""
    # Just after the colour scheme changes, buttons still have the old scheme's background.
    page.evaluate(FINISH_TRANSITIONS)
    return [
        f"{rule['id']}: {node['target']}: {node.get('failureSummary', '')}"
        for rule in Axe().run(page).response["violations"]
        for node in rule["nodes"]
    ]
