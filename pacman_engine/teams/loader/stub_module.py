"""A placeholder for an unavailable module, so that an unused import does not crash a team."""

from __future__ import annotations

from types import ModuleType
from typing import Any, NoReturn


class StubModule(ModuleType):
    """A placeholder for an unavailable module or one of its attributes.

    Code can import names from the placeholder, use it in annotations and subclass it. These
    operations run at import time even if the team never really uses the module. Any other use, such
    as a call, raises the `ModuleNotFoundError` that the import would have raised.
    """

    def __init__(self, name: str) -> None:
        super().__init__(name)
        self.__path__: list[str] = []

    def __getattr__(self, name: str) -> StubModule:
        if name.startswith("__") and name.endswith("__"):
            raise AttributeError(name)
        part = StubModule(f"{self.__name__}.{name}")
        setattr(self, name, part)
        return part

    def __getitem__(self, key: object) -> StubModule:
        return self

    __or__ = __ror__ = __getitem__

    def __mro_entries__(self, bases: tuple[object, ...]) -> tuple[type]:
        def refuse(cls: type, *arguments: object, **options: object) -> NoReturn:
            _refuse(self)

        return (type(self.__name__.rpartition(".")[2], (), {"__new__": refuse}),)


def _refuse(part: ModuleType, *arguments: object, **options: object) -> NoReturn:
    package = part.__name__.partition(".")[0]
    raise ModuleNotFoundError(
        f"No module named {package!r}, so {part.__name__} cannot be used", name=package
    )


STUB_FILENAME = _refuse.__code__.co_filename
"""The path of this file, whose frames are removed from the tracebacks shown to students."""
_USES = (
    *("call", "bool", "len", "iter", "next", "contains", "enter", "exit", "instancecheck"),
    *("subclasscheck", "setitem", "delitem", "int", "float", "index", "lt", "le", "gt", "ge"),
    *("add", "radd", "sub", "rsub", "mul", "rmul", "truediv", "rtruediv", "floordiv"),
    *("rfloordiv", "mod", "rmod", "pow", "rpow", "matmul", "rmatmul", "and", "rand"),
    *("neg", "pos", "abs", "invert", "round"),
)
_class: Any = StubModule
for _use in _USES:
    setattr(_class, f"__{_use}__", _refuse)
