"""A compiler of C and C++ for the sandbox's Python: meson and ninja call this file as a program.

usage: compiler.py ZIG KIT cc|c++ ARGUMENT...

It is zig's clang and linker with the headers and libraries of a kit, which `numpy` makes. It takes
the arguments of any compiler, without those for the Python of this machine. It runs hundreds of
times, so it imports next to nothing.
"""

from __future__ import annotations

import os
import sys

COMMON = (
    *("-target", "wasm32-wasi", "-fPIC", "-fno-sanitize=undefined"),
    "-g0",  # zig makes information for debuggers unasked, and the linker throws it away
    *("-D_WASI_EMULATED_MMAN", "-D_WASI_EMULATED_SIGNAL"),
    *("-D_WASI_EMULATED_PROCESS_CLOCKS", "-D_WASI_EMULATED_GETPID"),
    # What Cython would read out of the interpreter's structures, it is to ask for.
    *("-DCYTHON_USE_PYLONG_INTERNALS=0", "-DCYTHON_FAST_THREAD_STATE=0"),
    "-DCYTHON_USE_EXC_INFO_STACK=0",
)
BY_LANGUAGE = {
    "cc": ("-D_GNU_SOURCE",),
    # The interpreter's C++ library has a namespace of its own and no exceptions: a throw is a trap.
    "c++": (
        *("-U_LIBCPP_ABI_VERSION", "-D_LIBCPP_ABI_VERSION=2"),
        *("-U_LIBCPP_ABI_NAMESPACE", "-D_LIBCPP_ABI_NAMESPACE=__2"),
        *("-fexceptions", "-fignore-exceptions"),
    ),
}
LINK = (
    *("wasm-ld", "-shared", "--experimental-pic", "--export-dynamic", "--no-entry"),
    *("--strip-debug", "--unresolved-symbols=report-all"),
)
_WITH_VALUE = {"-MQ", "-MF", "-MT", "-include", "-isystem", "-I", "-D"}
_ONLY_COMPILES = {"-c", "-E", "-S", "-fsyntax-only"}
_FOR_THE_LINKER = ("-Wl,", "-l", "-L", "-shared")
_SOURCES = (".c", ".cc", ".cpp", ".cxx")


class Arguments:
    """What a compiler was told, sorted, without what is for this machine."""

    def __init__(self, arguments: list[str]) -> None:
        self.links = True
        self.out = ""
        self.sources: list[str] = []
        self.objects: list[str] = []
        self.others: list[str] = []
        rest = iter(arguments)
        for one in rest:
            if one == "-o":
                self.out = next(rest)
            elif one in _WITH_VALUE:
                self.others += [one, next(rest)]
            elif one.endswith(_SOURCES):
                self.sources.append(one)
            elif one.endswith((".o", ".a")):
                self.objects.append(one)
            elif not _is_left_out(one):
                self.links &= one not in _ONLY_COMPILES
                self.others.append("-O2" if one == "-O3" else one)


def _is_left_out(argument: str) -> bool:
    of_this_python = argument.startswith("-I") and "/python3." in argument
    return argument == "-g" or argument.startswith(_FOR_THE_LINKER) or of_this_python


def main(zig: str, kit: str, language: str, arguments: list[str]) -> int:
    """Compile, or link; returns the exit code."""
    if "-Wl,--version" in arguments:
        print("LLD (compatible with GNU linkers)")
        return 0
    if "--version" in arguments:
        return _run([zig, "clang", "--version"])
    told = Arguments(arguments)
    compiler = [zig, language, *COMMON, *BY_LANGUAGE[language], f"-I{kit}/include", *told.others]
    if told.links:
        return _link(zig, f"{kit}/lib", compiler, told)
    out = ["-o", told.out] if told.out else []
    os.execv(zig, [*compiler, *told.sources, *out])  # noqa: S606 - a tool of ours


def _link(zig: str, libraries: str, compiler: list[str], told: Arguments) -> int:
    from tempfile import TemporaryDirectory

    with TemporaryDirectory() as folder:
        for number, source in enumerate(told.sources):  # meson asks whether something links
            compiled = f"{folder}/{number}.o"
            if code := _run([*compiler, "-c", source, "-o", compiled]):
                return code
            told.objects.append(compiled)
        keep = ["--no-gc-sections"] if told.sources else []
        known = [f"{libraries}/{name}" for name in sorted(os.listdir(libraries))]
        out = ["-o", told.out or f"{folder}/unnamed"]
        return _run([zig, *LINK, *keep, *told.objects, *known, *out])


def _run(command: list[str]) -> int:
    return os.waitstatus_to_exitcode(
        os.waitpid(os.posix_spawn(command[0], command, os.environ), 0)[1]
    )


if __name__ == "__main__":
    sys.exit(main(sys.argv[1], sys.argv[2], sys.argv[3], sys.argv[4:]))
