"""A helper that checks a page with axe-core's accessibility rules."""

from __future__ import annotations

from axe_playwright_python.sync_playwright import Axe
from playwright.sync_api import Page

FINISH_TRANSITIONS = """() => document.getAnimations()
    .filter((animation) => animation instanceof CSSTransition)
    .forEach((transition) => transition.finish())"""

FIND_VIOLATIONS = "() => axe.run({resultTypes: ['violations']}).then((found) => found.violations)"


def axe_violations(page: Page) -> list[str]:
    """Return the rule, the element and the reason for each violation on the page."""
    # Just after the colour scheme changes, buttons still have the old scheme's background.
    page.evaluate(FINISH_TRANSITIONS)
    if not page.evaluate("() => 'axe' in window"):
        page.evaluate(Axe().axe_script)
    return [
        f"{rule['id']}: {node['target']}: {node.get('failureSummary', '')}"
        for rule in page.evaluate(FIND_VIOLATIONS)
        for node in rule["nodes"]
    ]
