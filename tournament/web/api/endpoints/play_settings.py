"""The endpoint for the settings with which local matches equal the site's."""

from __future__ import annotations

from django.http import HttpRequest
from django.urls import reverse
from ninja import Field, Router, Schema

from pacman_engine import ENGINE_VERSION, numpy_image
from pacman_engine.check.layout_selection import layouts_to_try
from pacman_engine.rules import RULES_VERSION
from pacman_engine.runtime import WASMTIME_VERSION, Image
from tournament.classroom.practice.selectors import conditions_of
from tournament.core.sandbox_backends import current_image_or_none
from tournament.domain.layouts.selectors import built_in_layouts, listed_layouts, upcoming_layouts
from tournament.domain.permissions import Resource
from tournament.web.api.access import BearerToken
from tournament.web.api.schemas import absolute_url
from tournament.web.common.access import may
from tournament.web.common.current_course import course_of, current_access
from tournament.web.pages.student_package import WHEEL

router = Router(tags=["Courses"])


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
    rules: str = Field(description="The rule set: `classic` or `modern`.")
    length: int = Field(description="The number of moves in a match, for all four agents together.")
    limits: AgentTimeLimits


class RuntimeImage(Schema):
    sha256: str
    url: str = Field(description="The download, which needs no token.")
    size: int = Field(description="The size in bytes.")


class PlaySettings(MatchConditions):
    course_name: str
    layouts: list[CourseLayout]
    check_layouts: list[str] = Field(
        description="The names of the layouts that the check of a submission tries first, in order."
        " If it is empty, the check uses built-in layouts. It is empty for students without a team."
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
    """Return the layouts, limits and runtime images that make local matches equal the site's.

    The rules, match length and time limits are those of practice matches, which follow the course's
    latest started tournament. The check of a submission always uses the default ones.
    """
    found = course_of(request)
    own = list(found.layouts.all())
    listed = listed_layouts(own, retired=may(request, Resource.MANAGE))
    layouts = [CourseLayout(name=row.name, text=row.text, is_retired=row.retired) for row in listed]
    layouts += [
        CourseLayout(name=one.name, text=one.text, is_built_in=True)
        for one in built_in_layouts(own)
    ]
    # These layouts may belong to a draft, so name them only to users who can get a check report.
    sees_reports = current_access(request).team is not None or may(request, Resource.STAFF)
    upcoming = upcoming_layouts(found) if sees_reports else []
    names = {one.name for one in layouts}
    tried = layouts_to_try(upcoming)
    return PlaySettings(
        **conditions_of(found.pk),
        course_name=found.name,
        layouts=layouts,
        check_layouts=[one.name for one in upcoming if one.name in names and one in tried],
        image=_describe(current_image_or_none(numpy=False)),
        numpy_image=_describe(numpy_image.find()),
        engine_version=ENGINE_VERSION,
        rules_version=RULES_VERSION,
        wasmtime=WASMTIME_VERSION,
        package_url=absolute_url(reverse("kit", args=[WHEEL])),
    )


def _describe(image: Image | None) -> RuntimeImage | None:
    if image is None:
        return None
    url = absolute_url(reverse("image", args=[image.sha256]))
    return RuntimeImage(sha256=image.sha256, url=url, size=image.size)
