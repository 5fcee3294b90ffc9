"""The frequent calls into and out of a guest, made directly through wasmtime's C API.

wasmtime's Python package looks up a function's types on every call, which takes longer than a move
of a simple agent. A guest is called once per move, and calls its host for each line that it prints
and each reading of the clock. wasmtime checks types only against the image's own declarations, so
each function here checks the types of the values that it gets.
"""

from __future__ import annotations

import ctypes
from collections.abc import Callable
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from wasmtime import Store
    from wasmtime.component import Func, LinkerInstance

_U32, _U64, _STRING = 6, 8, 12


class _Text(ctypes.Structure):
    _fields_ = (("size", ctypes.c_size_t), ("data", ctypes.POINTER(ctypes.c_char)))


class _Content(ctypes.Union):
    _anonymous_ = ("text",)
    _fields_ = (
        ("u32", ctypes.c_uint32),
        ("u64", ctypes.c_uint64),
        ("text", _Text),
        ("largest", ctypes.c_void_p * 3),
    )


class Value(ctypes.Structure):
    """`wasmtime_component_val_t`, with fields that can be read without intermediate objects."""

    _anonymous_ = ("content",)
    _fields_ = (("kind", ctypes.c_uint8), ("content", _Content))


_ADDRESS, _COUNT = ctypes.c_void_p, ctypes.c_size_t
_Callback = ctypes.CFUNCTYPE(_COUNT, *[_ADDRESS] * 4, _COUNT, _ADDRESS, _COUNT)
_VALUE_SIZE, _value_at = ctypes.sizeof(Value), Value.from_address


class TextFunction:
    """An exported function that takes one string and returns one string."""

    def __init__(self, function: Func) -> None:
        from wasmtime import _ffi

        self._ffi: Any = _ffi
        self._function = ctypes.pointer(function._func)
        self._request, self._reply = Value(_STRING), Value()
        self._data = ctypes.c_char_p.from_buffer(self._request, Value.data.offset)
        pointer = ctypes.POINTER(_ffi.wasmtime_component_val_t)
        self._arguments = ctypes.cast(ctypes.pointer(self._request), pointer)
        self._results = ctypes.cast(ctypes.pointer(self._reply), pointer)

    def __call__(self, store: Store, text: str) -> str:
        """Call the guest. Raises `WasmtimeError` if it traps. Conversion errors propagate."""
        ffi, reply = self._ffi, self._reply
        # wasmtime only borrows the request, so it can stay in Python's memory.
        self._data.value = data = text.encode()
        self._request.size = len(data)
        if error := ffi.wasmtime_component_func_call(
            self._function, store._context(), self._arguments, 1, self._results, 1
        ):
            from wasmtime.component._enter import enter_wasm

            enter_wasm(lambda: error)  # It raises the package's own error first, if it had one.
        try:
            if reply.kind != _STRING:
                raise TypeError("the guest's reply is not a string")
            return str(reply.data[: reply.size], "utf-8")
        finally:
            ffi.wasmtime_component_val_delete(self._results)


class DirectImports:
    """Links host functions into a guest. The instance must outlive every guest that calls them.

    Only two signatures are supported. A function's exception goes to `failed`, and the guest traps.
    """

    def __init__(self, failed: Callable[[Exception], None]) -> None:
        self._failed = failed
        self._callbacks: list[Any] = []

    def add_reader(self, instance: LinkerInstance, name: str, read: Callable[..., int]) -> None:
        """Link `read(None)` as `func() -> u64`."""

        def callback(*call: int) -> int:
            try:
                if call[4] != 0 or call[6] != 1:
                    raise TypeError(f"{name} has an unexpected signature")
                result = _value_at(call[5])
                result.u64, result.kind = read(None), _U64
            except Exception as error:
                return self._trap(error)
            return 0

        self._add(instance, name, callback)

    def add_writer(self, instance: LinkerInstance, name: str, write: Callable[..., None]) -> None:
        """Link `write(None, number, text)` as `func(u32, string)`."""

        def callback(*call: int) -> int:
            try:
                number, text = _value_at(call[3]), _value_at(call[3] + _VALUE_SIZE)
                if call[4] != 2 or number.kind != _U32 or text.kind != _STRING:
                    raise TypeError(f"{name} has an unexpected signature")
                write(None, number.u32, str(text.data[: text.size], "utf-8"))
            except Exception as error:
                return self._trap(error)
            return 0

        self._add(instance, name, callback)

    def _add(self, instance: LinkerInstance, name: str, function: Callable[..., int]) -> None:
        """Register `function` with wasmtime as the C callback for the import `name`.

        It gets three pointers, the inputs' address and count, and the results' address and count.
        """
        from wasmtime import WasmtimeError, _ffi

        self._callbacks.append(_Callback(function))
        callback = ctypes.cast(self._callbacks[-1], _ffi.wasmtime_component_func_callback_t)
        no_finalizer = ctypes.CFUNCTYPE(None, _ADDRESS)()
        if error := _ffi.wasmtime_component_linker_instance_add_func(
            instance.ptr(), name.encode(), len(name), callback, None, no_finalizer
        ):
            raise WasmtimeError._from_ptr(error)

    def _trap(self, error: Exception) -> int:
        """Return the address of a new wasmtime error, which wasmtime frees."""
        from wasmtime import _ffi

        self._failed(error)
        return ctypes.cast(_ffi.wasmtime_error_new(b"a host function failed"), _ADDRESS).value or 0
