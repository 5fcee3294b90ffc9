"""Hints for agents that use names which have been removed from Python or numpy."""

from __future__ import annotations

import collections.abc
import re

from pacman_engine.teams.diagnosis.hint_codes import Hint, HintCode
from pacman_engine.teams.interface import TeamFault

_MISSING_MODULE_ATTRIBUTE = re.compile(
    r"module '(?P<module>[\w.]+)' has no attribute '(?P<name>\w+)'"
    r"|cannot import name '(?P<name2>\w+)' from '(?P<module2>[\w.]+)'"
)
_MISSING_OBJECT_ATTRIBUTE = re.compile(r"'([\w.]+)' object has no attribute '(\w+)'")
_NO_NAME = re.compile(r"^NameError: name '(\w+)' is not defined")
_IN_MODULES = {
    "time.clock": "time.perf_counter() or time.time()",
    "string.maketrans": "str.maketrans()",
    "string.join": 'the join method of the separator, as in ", ".join(words)',
    "fractions.gcd": "math.gcd()",
    "inspect.getargspec": "inspect.getfullargspec()",
    "os.getcwdu": "os.getcwd()",
    "os.errno": "the errno module",
    "itertools.izip_longest": "itertools.zip_longest()",
    "asyncio.coroutine": "async def",
    "base64.encodestring": "base64.encodebytes()",
    "base64.decodestring": "base64.decodebytes()",
    "cgi.escape": "html.escape()",
    "operator.div": "operator.truediv()",
    "operator.isCallable": "callable()",
    "numpy.int": "int",
    "numpy.float": "float",
    "numpy.bool": "bool",
    "numpy.object": "object",
    **{f"collections.{name}": f"collections.abc.{name}" for name in collections.abc.__all__},
    **{
        f"string.{name}": f"the string method text.{name}()"
        for name in ("upper", "lower", "split", "replace", "strip", "find", "count")
    },
}
# Attribute name -> (pattern for the types that had it, replacement).
_IN_OBJECTS = {
    "isAlive": (r"Thread|Timer|_?\w*Thread", "is_alive()"),
    "tostring": (r"array\.array|numpy\.ndarray", "tobytes()"),
    "fromstring": (r"array\.array", "frombytes()"),
    "next": (r"generator|\w*iterator|map|zip|filter|enumerate|itertools\.\w+", "next(iterator)"),
    "func_name": ("function|method", "__name__"),
    "func_code": ("function|method", "__code__"),
    "func_defaults": ("function|method", "__defaults__"),
    "im_func": ("function|method", "__func__"),
    "im_self": ("function|method", "__self__"),
}
_BUILT_IN = {
    "reload": "importlib.reload()",
    "apply": "function(*arguments)",
    "intern": "sys.intern()",
    "StandardError": "Exception",
    "buffer": "memoryview()",
}
_SHUFFLE = re.compile(r"shuffle\(\) takes 2 positional arguments but 3")


def removed_hint(fault: TeamFault) -> Hint | None:
    if _SHUFFLE.search(fault.message):
        text = "random.shuffle now takes only the list. Remove the second argument."
        return Hint(HintCode.REMOVED_FROM_PYTHON, text)
    for name, instead in _missing_names(fault.message):
        if instead:
            text = f"{name} no longer exists. Instead, use {instead}."
            return Hint(HintCode.REMOVED_FROM_PYTHON, text)
    return None


def _missing_names(message: str) -> list[tuple[str, str]]:
    """Return `(name, replacement or "")` for each name that the message reports as missing."""
    found = []
    if match := _MISSING_MODULE_ATTRIBUTE.search(message):
        name = f"{match['module'] or match['module2']}.{match['name'] or match['name2']}"
        found.append((name, _IN_MODULES.get(name, "")))
    if match := _MISSING_OBJECT_ATTRIBUTE.search(message):
        owner, instead = _IN_OBJECTS.get(match[2], ("", ""))
        found.append(
            (f"The attribute .{match[2]}", instead if re.fullmatch(owner, match[1]) else "")
        )
    if match := _NO_NAME.search(message):
        found.append((match[1], _BUILT_IN.get(match[1], "")))
    return found
