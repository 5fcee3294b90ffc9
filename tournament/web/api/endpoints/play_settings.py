"""Endpoints for the settings and library that students need to play locally as the site does."""

from __future__ import annotations

import re

from django.http import Http404, HttpRequest, HttpResponseBase
from django.urls import reverse
from ninja import Field, Router, Schema

from pacman_engine import ENGINE_VERSION, numpy_image
from pacman_engine.rules import RULES_VERSION
from pacman_engine.runtime import WASMTIME_VERSION, Image
from tournament.core.sandbox_backends import current_image_or_none
from tournament.domain.games.selectors import check_layouts, game_layouts, game_of
from tournament.domain.layouts.selectors import built_in_layouts, listed_layouts
from tournament.domain.permissions import Resource
from tournament.web.api.access import BearerToken
from tournament.web.api.schemas import absolute_url
from tournament.web.common.access import may
from tournament.web.common.current_course import course_of
from tournament.web.library.views import archive
from tournament.web.pages.student_package import WHEEL

router = Router(tags=["Courses"])

_ZIP = {"application/zip": {"schema": {"type": "string", "format": "binary"}}}


class CourseLayout(Schema):
    name: str
    text: str = Field(description="The content of the layout's `.lay` file.")
    is_built_in: bool = False
    is_retired: bool = Field(default=False, description="Only instructors get retired layouts.")


class AgentTimeLimits(Schema):
    """The time limits for each agent, in reference seconds."""

    startup: float
    move: float = Field(description="A slower move forfeits the match.")
    warning: float = Field(description="A slower move gets a warning.")
    warnings: int = Field(description="The number of warnings that forfeits the match.")
    total: float = Field(description="The limit for all moves of a match together.")
    final: float = Field(description="The limit for the agent's `final` method.")


class MatchConditions(Schema):
    rules: str = Field(
        description="A preset, such as `modern` or `full-sight`, or a base with changes, such as"
        " `classic,sight=all`."
    )
    length: int = Field(description="The number of moves in a match, for all four agents together.")
    limits: AgentTimeLimits


class RuntimeImage(Schema):
    sha256: str
    url: str = Field(description="The download, which needs no token.")
    size: int = Field(description="The size in bytes.")


class LibraryFile(Schema):
    sha256: str
    url: str = Field(description="The download, which takes the same token as these settings.")


class PlaySettings(MatchConditions):
    course_name: str
    layouts: list[CourseLayout]
    game_layouts: list[str] = Field(description="The names of the layouts in the course's game.")
    maze_dialect: str = Field(description="The generator of the course's random mazes.")
    check_layouts: list[str] = Field(
        description="The names of the layouts for a submission's check and trial matches, in order."
        " If it is empty, they use the built-in layouts."
    )
    library: LibraryFile | None = Field(
        description="The modules that every team can import, or null if the course has none."
    )
    image: RuntimeImage | None = Field(
        description="The runtime image for teams that do not use numpy, or null if there is none."
    )
    numpy_image: RuntimeImage | None = Field(
        description="The runtime image with numpy, or null if the site has not built it."
    )
    engine_version: str
    rules_version: str
    wasmtime: str = Field(description="The wasmtime release that defines the instruction costs.")
    package_url: str = Field(description="The package that has these versions, for `pip install`.")


@router.get(
    "/courses/{slug:course}/play-settings", auth=BearerToken(Resource.PLAY), response=PlaySettings
)
def get_play_settings(request: HttpRequest, course: str) -> PlaySettings:
    """Return the course's game, layouts and runtime images, for local matches like the site's."""
    found = course_of(request)
    game = game_of(found)
    own = list(found.layouts.all())
    listed = listed_layouts(own, retired=may(request, Resource.MANAGE))
    layouts = [CourseLayout(name=row.name, text=row.text, is_retired=row.retired) for row in listed]
    layouts += [
        CourseLayout(name=one.name, text=one.text, is_built_in=True)
        for one in built_in_layouts(own)
    ]
    names, played = {one.name for one in layouts}, game_layouts(game)
    layouts += [
        CourseLayout(name=one.name, text=one.text) for one in played if one.name not in names
    ]
    library_url = absolute_url(f"{request.path.rpartition('/')[0]}/libraries/{game.library}")
    return PlaySettings(
        rules=game.rules,
        length=game.length,
        limits=game.document()["limits"],
        library=LibraryFile(sha256=game.library, url=library_url) if game.library else None,
        course_name=found.name,
        layouts=layouts,
        game_layouts=[one.name for one in played],
        maze_dialect=game.maze_dialect,
        check_layouts=[one.name for one in check_layouts(game)],
        image=_describe(current_image_or_none(numpy=False)),
        numpy_image=_describe(numpy_image.find()),
        engine_version=ENGINE_VERSION,
        rules_version=RULES_VERSION,
        wasmtime=WASMTIME_VERSION,
        package_url=absolute_url(reverse("kit", args=[WHEEL])),
    )


@router.get(
    "/courses/{slug:course}/libraries/{sha256}",
    auth=BearerToken(Resource.PLAY),
    openapi_extra={"responses": {200: {"description": "OK", "content": _ZIP}}},
)
def download_library(request: HttpRequest, course: str, sha256: str) -> HttpResponseBase:
    """Return the course's library, or an earlier one that a replay names, as a zip file."""
    if not re.fullmatch("[0-9a-f]{64}", sha256):
        raise Http404("This course has no such library.")
    return archive(request, sha256)


def _describe(image: Image | None) -> RuntimeImage | None:
    if image is None:
        return None
    url = absolute_url(reverse("image", args=[image.sha256]))
    return RuntimeImage(sha256=image.sha256, url=url, size=image.size)
