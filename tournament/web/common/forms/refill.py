"""Putting posted values back into the HTML of a page."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any
from urllib.parse import urljoin, urlsplit

import lxml.html

from tournament.core.plurals import listed
from tournament.web.common.current_course import split_course_prefix

from .shown_values import digest

_NOT_TYPED = ("hidden", "password", "file", "submit", "button")
_CHOICES = ("checkbox", "radio")
_VERSIONS = ("seen", "replaces", "revision")
_NOT_IN_XML = re.compile("[\x00-\x08\x0b-\x1f\ud800-\udfff\ufffe\uffff]")

Values = Mapping[str, list[str]]


class FormPage:
    def __init__(self, html: str, path: str) -> None:
        self._root, self._path = lxml.html.document_fromstring(html), path

    def __str__(self) -> str:
        return str(lxml.html.tostring(self._root.getroottree(), encoding="unicode"))

    def find(self, action: str, values: Values) -> Form | None:
        """Return the form that posts to `action`. Of several, return the best fit for `values`."""

        def path(url: str) -> str:
            return split_course_prefix(urlsplit(urljoin(self._path, url)).path)[1]

        forms = [
            Form(one)
            for one in self._root.forms
            if one.method == "POST"
            and path(action) in map(path, [one.get("action", ""), *one.xpath(".//@formaction")])
        ]
        return max(forms, key=lambda one: one.fit(values), default=None)

    def add(self, html: str, *, at_top: bool) -> None:
        """Put `html` below the page's messages, or at the end of its content."""
        if html:
            part = lxml.html.fragment_fromstring(_NOT_IN_XML.sub("", html).strip())
            toasts = self._root.xpath("//main//*[@class='toasts']") if at_top else []
            (toasts[0].addnext if toasts else self._root.xpath("//main/*")[0].append)(part)


class Form:
    def __init__(self, element: Any) -> None:
        self._element = element
        outside = element.xpath("//*[@form=$id]", id=element.get("id", ""))
        controls = [*element.inputs, *element.iter("button"), *outside]
        self._controls = [one for one in controls if one.get("name")]

    def fit(self, values: Values) -> int:
        hidden = self._of_type("hidden")
        same = sum(one.value in values.get(one.name, ()) for one in hidden)
        return same + len({one.get("name") for one in self._controls} & values.keys())

    def holds(self, values: Values) -> bool:
        """Return False if the post had more fields, such as added rows or a later step's."""
        return values.keys() <= {one.get("name") for one in self._controls}

    def fill(
        self,
        values: Values,
        *,
        has_all_fields: bool,
        keeps_version: bool,
        conflict: list[str] | None,
    ) -> None:
        """Fill in the fields, and unfold the form.

        Hidden fields describe what the page shows now. With `keeps_version`, the posted version
        stays, so that the view still notices an edit conflict. After a `conflict`, a field that
        the user left alone is not filled, and the others also show the page's own value.
        Without `has_all_fields`, a box that was not posted stays as the page shows it.
        """
        left = {name: list(given) for name, given in values.items()}
        fields = [
            one
            for one in self._controls
            if one.tag != "button" and one.get("type") not in _NOT_TYPED
            if "disabled" not in one.attrib
            if has_all_fields or one.name in values
            if digest(one.name, values.get(one.name, ())) not in (conflict or ())
        ]
        for field in fields:
            stored = _shown(field)
            _fill(field, left.get(field.name, []))
            if conflict is not None and _shown(field) != stored and not _is_other_choice(field):
                _add_note(field, f"Currently saved: {stored or 'empty'}")
        for field in self._of_type("hidden") if keeps_version else ():
            if field.name in _VERSIONS:
                _fill(field, left.get(field.name, []))
        if fields:
            _unfold(self._element)

    def ask_for_files(self, files: Values) -> None:
        for field in self._of_type("file"):
            if names := files.get(field.name):
                _add_note(field, f"Your browser has not kept {listed(names, 3)}. Choose it again.")

    def _of_type(self, kind: str) -> list[Any]:
        return [one for one in self._controls if one.get("type") == kind]


def _is_other_choice(field: Any) -> bool:
    return bool(field.get("type") == "radio" and field.checked)


def _shown(field: Any) -> str:
    if field.get("type") in _CHOICES:
        return "selected" if field.checked else "not selected"
    if field.tag == "select":
        chosen = field.xpath(".//option[@selected]") or field.xpath("(.//option)[1]")
        return ", ".join(one.text_content().strip() for one in chosen)
    return str(field.value or "").strip()


def _fill(field: Any, given: list[str]) -> None:
    if field.get("type") in _CHOICES:
        field.checked = field.get("value", "on") in given
    elif field.tag == "select":
        for option in field.iter("option") if given or field.multiple else ():
            option.attrib.pop("selected", None)
            if option.get("value", option.text) in given:
                option.set("selected", "")
    elif given:
        text = _NOT_IN_XML.sub("", given.pop(0))
        # A browser drops the first line break of a text area.
        field.value = "\n" + text if field.tag == "textarea" else text


def _add_note(field: Any, text: str) -> None:
    note = lxml.html.Element("span", {"class": "field-help form-note"})
    note.text = _NOT_IN_XML.sub("", text)
    is_beside_label = field.get("type") in _CHOICES and field.getparent().tag != "form"
    (field.getparent().append if is_beside_label else field.addnext)(note)
    _unfold(field)


def _unfold(element: Any) -> None:
    for details in element.iterancestors("details"):
        details.set("open", "")
