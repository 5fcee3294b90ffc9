"""The API class, which adds the error responses and token scopes to the OpenAPI schema."""

from __future__ import annotations

from typing import Any

from ninja import NinjaAPI
from ninja.openapi.schema import REF_TEMPLATE, OpenAPISchema
from ninja.operation import Operation

from tournament.domain.permissions import PERMISSIONS, Audience

from .access import BearerToken
from .problems import CONTENT_TYPE
from .schemas import ProblemDetails

_ERROR = {
    "description": "The request was rejected.",
    "content": {CONTENT_TYPE: {"schema": {"$ref": REF_TEMPLATE.format(model="ProblemDetails")}}},
}


class _Schema(OpenAPISchema):
    def operation_details(self, operation: Operation) -> dict[str, Any]:
        details = super().operation_details(operation)
        details["responses"]["4XX"] = _ERROR
        (check,) = operation.auth_callbacks
        assert isinstance(check, BearerToken)  # noqa: S101
        details["security"] = [{BearerToken.__name__: [check.scope.value]}]
        if Audience.ANONYMOUS in PERMISSIONS[check.resource]:
            details["security"].append({})
        return details

    def get_components(self) -> dict[str, Any]:
        problem = ProblemDetails.model_json_schema(ref_template=REF_TEMPLATE)
        self.add_schema_definitions({**problem.pop("$defs"), "ProblemDetails": problem})
        return super().get_components()


class Api(NinjaAPI):
    def get_openapi_schema(self, **arguments: Any) -> OpenAPISchema:
        return _Schema(self, self.get_root_path({}))

    def get_openapi_operation_id(self, operation: Operation) -> str:
        return str(operation.view_func.__name__)
