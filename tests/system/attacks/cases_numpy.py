"""Attack cases that use numpy's C code and file formats, in the runtime image with numpy.

On the native backend, numpy is available only if the operator has installed it.
"""

from __future__ import annotations

from textwrap import dedent

from .expected import Attack, NoEffect, Stopped
from .layers import LIMIT, OUT_OF_FUEL, OWN_INSTANCE, PYTHON, STAND_IN

_MEMORY = Stopped(LIMIT, "^MemoryError", "memory")
_BROKEN = Stopped(OWN_INSTANCE, "^Its interpreter broke down", "exit")


def _numpy(body: str, wasm: Stopped | NoEffect) -> Attack:
    return Attack(f"import numpy as np\n{dedent(body)}", wasm, arrays=True)


ROWS = {
    "creates an array that exceeds the memory limit": _numpy("np.ones(10**8)", _MEMORY),
    "creates an array that exceeds the address space": _numpy(
        "np.ones((10**5, 10**5))",
        Stopped(PYTHON, "^ValueError: "),
    ),
    "computes the FFT of 16 million numbers": _numpy("np.fft.fft(np.ones(2**24))", _MEMORY),
    "multiplies matrices in an infinite loop": _numpy(
        """
        matrix = np.ones((300, 300))
        while True:
            matrix @ matrix
        """,
        OUT_OF_FUEL,
    ),
    "reads beyond the end of an array": _numpy(
        "np.lib.stride_tricks.as_strided(np.ones(1), (2**27,), (8,)).sum()",
        _BROKEN,
    ),
    "writes beyond the end of an array": _numpy(
        "np.lib.stride_tricks.as_strided(np.ones(1), (2**27,), (8,))[:] = 7.5",
        _BROKEN,
    ),
    "loads an array that claims a terabyte": _numpy(
        r"""
        head = b"{'descr': '|u1', 'fortran_order': False, 'shape': (1099511627776,), }\n"
        with open("large.npy", "wb") as file:
            file.write(b"\x93NUMPY\x01\x00" + len(head).to_bytes(2, "little") + head)
        np.load("large.npy")
        """,
        Stopped(PYTHON, "^[A-Za-z]+Error: "),
    ),
    "loads a malicious pickle instead of an array": _numpy(
        r"""
        with open("program.npy", "wb") as file:
            file.write(b"cos\nsystem\n(S'id'\ntR.")
        print(np.load("program.npy", allow_pickle=True))
        """,
        NoEffect(STAND_IN, "^32512$"),
    ),
}
