"""Calls a guest's function from text to text, with less overhead than wasmtime's Python package.

The package looks up the function's type and copies the text twice on every call, and the referee
makes one call per move.
"""

from __future__ import annotations

import ctypes
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from wasmtime import Store
    from wasmtime.component import Func


class TextFunction:
    """An exported function that takes one string and returns one string."""

    def __init__(self, function: Func) -> None:
        from wasmtime import _ffi
        from wasmtime.component._enter import enter_wasm

        self._ffi: Any = _ffi
        self._enter = enter_wasm
        self._function = ctypes.byref(function._func)
        self._request = _ffi.wasmtime_component_val_t(_ffi.WASMTIME_COMPONENT_STRING)
        self._reply = _ffi.wasmtime_component_val_t()

    def __call__(self, store: Store, text: str) -> str:
        """Raises `WasmtimeError` if the guest traps, or the error of a failed host function."""
        ffi, data, request = self._ffi, text.encode(), self._request.of.string
        # wasmtime only borrows the request, so it can stay in Python's memory.
        request.data = ctypes.cast(ctypes.c_char_p(data), type(request.data))
        request.size = len(data)
        arguments, results = ctypes.byref(self._request), ctypes.byref(self._reply)
        call = ffi.wasmtime_component_func_call
        self._enter(lambda: call(self._function, store._context(), arguments, 1, results, 1))
        try:
            if self._reply.kind != self._request.kind:
                raise TypeError("the guest's reply is not a string")
            reply = self._reply.of.string
            return ctypes.string_at(reply.data, reply.size).decode()
        finally:
            ffi.wasmtime_component_val_delete(results)
