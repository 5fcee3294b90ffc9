"""Pages whose forms a test submits as they are offered, as a user who changes nothing would."""

import re
from urllib.parse import urljoin

import lxml.html


class Page:
    def __init__(self, response):
        self.response, self.client = response, response.client
        self.path = response.wsgi_request.get_full_path()
        self.tree = lxml.html.fromstring(response.text)
        self.text = " ".join(self.tree.xpath("//main")[0].text_content().split())

    def button(self, label):
        buttons = self.tree.xpath("//main//form//button")
        found = [one for one in buttons if re.search(label, one.text_content().strip())]
        assert found, f"No button matches {label!r} on {self.path}: {self.text[:800]}"
        return found[0]

    def form(self, label):
        return next(self.button(label).iterancestors("form"))

    def values(self, label):
        """Return what a browser would post for the button that matches `label`."""
        button, form, values = self.button(label), self.form(label), {}
        areas = form.xpath(".//textarea/@name")
        for name, value in form.form_values():
            values.setdefault(name, []).append(value.removeprefix("\n") if name in areas else value)
        if button.get("name"):
            values[button.get("name")] = [button.get("value", "")]
        return values

    def press(self, label, **changes):
        url = urljoin(self.path, self.form(label).action or "")
        return Page(self.client.post(url, self.values(label) | changes, follow=True))


def visit(client, path):
    return Page(client.get(path, follow=True))


def save_course_settings(client, **changes):
    """Save the course's settings form with `changes`. An empty list unticks a box."""
    return visit(client, "/instructor/course/").press("^Save", **changes)
