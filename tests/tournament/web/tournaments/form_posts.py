"""Reading a form from a page, to post it as a browser would."""

from collections import defaultdict
from html.parser import HTMLParser


class _Fields(HTMLParser):
    def __init__(self):
        super().__init__()
        self.forms, self.select = [], None

    def handle_starttag(self, tag, attrs):
        given = dict(attrs)
        if tag == "form":
            self.forms.append(defaultdict(list))
        elif tag == "select":
            self.select = given["name"]
        elif tag == "option" and ("selected" in given or not self.forms[-1][self.select]):
            self.forms[-1][self.select] = [given["value"]]
        elif tag == "input" and "name" in given and "disabled" not in given:
            is_box = given.get("type") in ("checkbox", "radio")
            if not is_box or "checked" in given:
                self.forms[-1][given["name"]].append(given.get("value", "on" if is_box else ""))


def form_with(page, field):
    """Return the values of the page's first form that has `field`."""
    parser = _Fields()
    parser.feed(page.text)
    return dict(next(form for form in parser.forms if field in form))
