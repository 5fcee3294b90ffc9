"""An instructor who counts clicks and forms.

A link, a button, a box or a file chooser is one click, and a drop-down list is two. Typing is free.
A form counts each time that it is submitted with a visible field, including the sign-in form. A
preview does not count if its only fields are tick boxes that the instructor has left as they were.
"""

from __future__ import annotations

from playwright.sync_api import Locator, Page

from tests.seed_site import PASSWORD
from tests.system.browser.accessibility import axe_violations
from tests.system.browser.conftest import screenshot

FIELDS = """form => [...new Map(
    [...form.querySelectorAll('input:not([type=hidden]), select, textarea')]
        .map(field => [field.name, field.checkVisibility()])
).values()]"""
"""A script that says for each field, even a folded one, whether it is visible."""
IS_FILLED_IN = """form => [...form.querySelectorAll('input:not([type=hidden]), select, textarea')]
    .filter(field => field.checkVisibility())
    .some(field => field.type !== 'checkbox' || field.checked !== field.defaultChecked)"""


class Instructor:
    def __init__(self, page: Page) -> None:
        self.page, self.main, self.clicks, self.forms = page, page.locator("main"), 0, 0

    def sign_in(self) -> None:
        self.page.goto("/")
        self.open(self.page.get_by_role("banner").get_by_role("link", name="Sign in"))
        self.page.get_by_label("Username").fill("ada")
        self.page.get_by_label("Password").fill(PASSWORD)
        self.submit("Sign in")

    def click(self, target: Locator) -> None:
        self.clicks += 1
        target.click()

    def open(self, target: Locator) -> None:
        with self.page.expect_navigation() as navigation:
            self.click(target)
        assert navigation.value.ok, self.main.inner_text()

    def follow(self, name: str) -> None:
        self.open(self.main.get_by_role("link", name=name).first)

    def choose_preset(self, name: str) -> None:
        self.open(self.main.get_by_role("group", name="Presets").get_by_role("button", name=name))

    def submit(self, name: str) -> None:
        button = self.page.get_by_role("button", name=name).last
        self.forms += button.locator("xpath=ancestor::form").evaluate(IS_FILLED_IN)
        self.open(button)

    def choose(self, label: str, option: str) -> None:
        self.clicks += 2
        self.main.get_by_label(label, exact=True).select_option(label=option)

    def pick(self, menu: str, item: str) -> None:
        """Open a menu and select a link or a button in it."""
        self.click(self.main.get_by_role("button", name=menu, exact=True))
        self.click(self.main.locator(":popover-open").get_by_text(item))

    def attach(self, text: str) -> None:
        self.clicks += 1
        file = {"name": "file.csv", "mimeType": "text/csv", "buffer": text.encode()}
        self.main.locator("[type=file]").set_input_files(file)

    def look(self, name: str) -> None:
        screenshot(self.page, f"first-{name}")
        assert axe_violations(self.page) == []
