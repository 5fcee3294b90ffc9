"""The data for the editor's completion and help, and the view that serves it.

Names, descriptions and examples come from the API reference. Parameters, types and snake_case names
come from the agent API itself.
"""

from __future__ import annotations

import builtins
import inspect
import keyword
import re
from collections.abc import Iterator
from functools import cache
from importlib import import_module
from typing import Any

from django.http import HttpRequest, HttpResponse, JsonResponse
from django.views.decorators.gzip import gzip_page
from django.views.decorators.http import conditional_page, require_safe

from pacman_engine.agent_api.importing import FLAT_NAMES
from pacman_engine.agent_api.keyword_aliases import camel_to_snake
from pacman_engine.agent_api.spelling import snake_case
from tournament.domain.permissions import Resource
from tournament.web.common.access import requires
from tournament.web.guide.contents import FOLDER
from tournament.web.guide.links import site_url
from tournament.web.play.api_reference import DocumentedName, documented_names

Document = dict[str, Any]
# In order of preference for importing a name that several modules have.
_MODULES = (
    *("util", "game", "captureAgents", "capture"),
    *("layout", "distanceCalculator", "baselineTeam"),
)
# The attributes whose values are API objects. Most of them have no annotation on their class.
_ATTRIBUTE_TYPES = {
    "CaptureAgent.distancer": "Distancer",
    "CaptureAgent.observationHistory": "list[GameState]",
    "GameState.data": "GameStateData",
    "GameStateData.layout": "Layout",
    "GameStateData.food": "Grid",
    "GameStateData.agentStates": "list[AgentState]",
    "AgentState.configuration": "Configuration",
    "AgentState.start": "Configuration",
    "Layout.walls": "Grid",
    "Layout.food": "Grid",
}


@gzip_page
@conditional_page
@require_safe
@requires(Resource.PLAY)
def api_help(request: HttpRequest) -> HttpResponse:
    return JsonResponse(help_document(), headers={"Cache-Control": "no-cache"})


@cache
def help_document() -> Document:
    """Return everything that the editor offers apart from the student's own names.

    `entries` maps each ID, such as "util", "Counter" or "Counter.argMax", to its help. `members`
    maps the ID of each module and class to its members' IDs, including inherited ones.
    """
    modules = {name: import_module(FLAT_NAMES[name]) for name in _MODULES}
    top_level = {
        name: value for module in modules.values() for name, value in vars(module).items()
    } | modules
    entries: Document = {}
    for found in documented_names((FOLDER / "api.md").read_text(encoding="utf-8")):
        owner = _owner(found, top_level)
        key = f"{owner}.{found.name}" if owner else found.name
        value = getattr(top_level[owner], found.name, None) if owner else top_level[found.name]
        homes = (name for name, module in modules.items() if found.name in vars(module))
        entries[key] = {
            **_entry(found, key, value),
            "module": "" if owner or key in modules else next(homes),
        }
    members = {
        key: list(_members(top_level[key], entries))
        for key, entry in entries.items()
        if entry["kind"] in ("module", "class")
    }
    return {
        "entries": entries,
        "members": members,
        "keywords": keyword.kwlist,
        "builtins": [
            name
            for name, value in vars(builtins).items()
            if name[0] != "_" and callable(value) and type(value).__module__ == "builtins"
        ],
    }


def _owner(found: DocumentedName, top_level: Document) -> str:
    """Return the name of the class that has this member, or "" for a top-level name."""
    if found.qualifier:
        return found.qualifier if inspect.isclass(top_level[found.qualifier]) else ""
    return "CaptureAgent" if "self" in found.parameters else ""


def _entry(found: DocumentedName, key: str, value: Any) -> Document:
    parameters = None
    if inspect.ismodule(value):
        kind, type_name = "module", key
    elif inspect.isclass(value):
        kind, type_name = "class", key
        constructor = vars(value).get("__init__")
        parameters = _parameters(constructor) if constructor else None
    elif inspect.isfunction(value):
        kind = "method" if "." in key else "function"
        type_name = value.__annotations__.get("return", "").removesuffix(" | None")
        written = [name for name in found.parameters if name != "self"]
        parameters = written if found.is_hook else _parameters(value)
    else:
        kind = "constant" if found.name.isupper() else "attribute"
        type_name = _ATTRIBUTE_TYPES.get(key, "")
    return {
        "kind": kind,
        "type": type_name,
        "isHook": found.is_hook,
        "url": site_url(f"api.md#{found.anchor}"),
        "camel": {
            "name": found.name,
            "parameters": parameters,
            "paragraphs": found.paragraphs,
            "example": found.example,
        },
        "snake": {
            "name": snake_case(found.name),
            "parameters": parameters and [_snake_parameter(text) for text in parameters],
            "paragraphs": [_snake_prose(text) for text in found.paragraphs],
            "example": _snake_code(found.example),
        },
    }


def _parameters(function: Any) -> list[str]:
    """Return a function's parameters as they are written in Python, without `self` or types."""
    parameters = inspect.signature(function).parameters.values()
    return [str(one.replace(annotation=one.empty)) for one in parameters if one.name != "self"]


def _snake_parameter(text: str) -> str:
    name, equals, default = text.partition("=")
    return camel_to_snake(name) + equals + default


def _snake_code(code: str) -> str:
    return re.sub(r"\w+", lambda word: snake_case(word[0]), code)


def _snake_prose(text: str) -> str:
    return re.sub(r"`[^`]+`", lambda code: _snake_code(code[0]), text)


def _members(scope: Any, entries: Document) -> Iterator[str]:
    if inspect.ismodule(scope):
        yield from (key for key in entries if key in vars(scope))
        return
    for cls in scope.__mro__:
        yield from (key for key in entries if key.startswith(f"{cls.__name__}."))
