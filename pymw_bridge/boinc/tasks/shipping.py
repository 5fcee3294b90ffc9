"""Functions on their way to a machine that has nothing of the program."""

from __future__ import annotations

import types
from collections.abc import Collection

from pymw_bridge.call import Call
from pymw_bridge.child.run import find_function
from pymw_bridge.errors import BadExecutable
from pymw_bridge.shipping.bundle import Bundle, seeding
from pymw_bridge.shipping.generators import just_seeded
from pymw_bridge.shipping.shipment import Goods, there_for_volunteers

__all__ = ["shipped"]


def shipped(call: Call, entries: Collection[str]) -> tuple[str, str]:
    """(function, source) of a call for a `WorkunitDocument`.

    `entries` are the "module:name" that the worker's own program holds; all other functions travel
    as source. Raises BadExecutable for scripts, methods, objects and whatever has no source.
    """
    kind, target = call.content
    if kind == "ref" and target in entries:
        return target, ""
    if kind == "script":
        raise BadExecutable(
            f"{call.label}: a script cannot be sent to other machines; submit a function instead"
        )
    if kind == "source" and call.shipment is not None and call.shipment.is_function:
        return call.shipment.goods.name, call.shipment.source()
    function = _function(call)
    goods = Goods("", function.__name__, (*call.dep_funcs, function), call.modules)
    bundle = goods.packed(Bundle(there_for_volunteers))
    # As if each task had imported the module.
    unseeded = [key for key, one in bundle.generators.items() if not just_seeded(one)]
    return goods.name, bundle.text() + seeding(dict.fromkeys(unseeded))


def _function(call: Call) -> types.FunctionType:
    found = call.executable
    if isinstance(found, str):
        try:
            found = find_function(found)
        except (ImportError, AttributeError) as error:
            raise BadExecutable(
                f"{call.label} is not built into the workers and cannot be imported on this"
                f" machine: {error}"
            ) from error
    if isinstance(found, types.MethodType):
        raise BadExecutable(
            f"{call.label}: a method cannot be sent to other machines, because its object would"
            " have to be pickled; submit a function and pass it plain values"
        )
    if not isinstance(found, types.FunctionType):
        raise BadExecutable(
            f"{call.label}: only functions written in Python can be sent to other machines, not a"
            f" {type(found).__name__}"
        )
    return found
