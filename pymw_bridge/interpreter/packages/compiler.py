"""A C and C++ compiler wrapper that targets the sandbox's Python. meson and ninja run this script.

Usage: `compiler.py ZIG KIT cc|c++ ARGUMENT...`

It runs zig's clang and linker with the headers and libraries in the folder KIT, which
`packages.numpy` creates. It accepts ordinary compiler arguments and drops those that refer to the
host's Python. A build runs this script hundreds of times, so it imports almost nothing.
"""

from __future__ import annotations

import os
import sys

COMMON = (
    *("-target", "wasm32-wasi", "-fPIC", "-fno-sanitize=undefined"),
    "-g0",  # zig generates debug information by default, and the linker would discard it.
    *("-D_WASI_EMULATED_MMAN", "-D_WASI_EMULATED_SIGNAL"),
    *("-D_WASI_EMULATED_PROCESS_CLOCKS", "-D_WASI_EMULATED_GETPID"),
    # Make Cython use the C API instead of reading the interpreter's internal structures.
    *("-DCYTHON_USE_PYLONG_INTERNALS=0", "-DCYTHON_FAST_THREAD_STATE=0"),
    "-DCYTHON_USE_EXC_INFO_STACK=0",
)
BY_LANGUAGE = {
    "cc": ("-D_GNU_SOURCE",),
    # The interpreter's C++ library has its own ABI namespace and no exceptions, so `throw` traps.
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
_LINKER_FLAGS = ("-Wl,", "-l", "-L", "-shared")
_SOURCES = (".c", ".cc", ".cpp", ".cxx")


class Arguments:
    """A compiler command line split into sources, objects and options, without
    host-specific flags.
    """

    def __init__(self, arguments: list[str]) -> None:
        self.links = True
        self.out = ""
        self.sources: list[str] = []
        self.objects: list[str] = []
        self.others: list[str] = []
        rest = iter(arguments)
        for argument in rest:
            if argument == "-o":
                self.out = next(rest)
            elif argument in _WITH_VALUE:
                self.others += [argument, next(rest)]
            elif argument.endswith(_SOURCES):
                self.sources.append(argument)
            elif argument.endswith((".o", ".a")):
                self.objects.append(argument)
            elif not _is_left_out(argument):
                self.links &= argument not in _ONLY_COMPILES
                self.others.append("-O2" if argument == "-O3" else argument)


def _is_left_out(argument: str) -> bool:
    is_host_include = argument.startswith("-I") and "/python3." in argument
    return argument == "-g" or argument.startswith(_LINKER_FLAGS) or is_host_include


def main(zig: str, kit: str, language: str, arguments: list[str]) -> int:
    """Compile or link according to the compiler command line `arguments`. Return the exit code.

    - `zig` is the path of the zig executable, which provides clang and the linker.
    - `kit` is the folder with the headers and libraries of the sandbox's Python.
    - `language` is "cc" or "c++".
    """
    if "-Wl,--version" in arguments:
        print("LLD (compatible with GNU linkers)")
        return 0
    if "--version" in arguments:
        return _run([zig, "clang", "--version"])
    parsed = Arguments(arguments)
    # Python's headers come last, because numpy has a `refcount.h` of its own.
    compiler = [zig, language, *COMMON, *BY_LANGUAGE[language], *parsed.others, f"-I{kit}/include"]
    if parsed.links:
        return _link(zig, f"{kit}/lib", compiler, parsed)
    out = ["-o", parsed.out] if parsed.out else []
    os.execv(zig, [*compiler, *parsed.sources, *out])  # noqa: S606 - our own tool


def _link(zig: str, libraries: str, compiler: list[str], parsed: Arguments) -> int:
    from tempfile import TemporaryDirectory

    with TemporaryDirectory() as folder:
        # meson tests features by compiling and linking in one step.
        for number, source in enumerate(parsed.sources):
            compiled = f"{folder}/{number}.o"
            if code := _run([*compiler, "-c", source, "-o", compiled]):
                return code
            parsed.objects.append(compiled)
        keep = ["--no-gc-sections"] if parsed.sources else []
        known = [f"{libraries}/{name}" for name in sorted(os.listdir(libraries))]
        out = ["-o", parsed.out or f"{folder}/unnamed"]
        return _run([zig, *LINK, *keep, *parsed.objects, *known, *out])


def _run(command: list[str]) -> int:
    return os.waitstatus_to_exitcode(
        os.waitpid(os.posix_spawn(command[0], command, os.environ), 0)[1]
    )


if __name__ == "__main__":
    sys.exit(main(sys.argv[1], sys.argv[2], sys.argv[3], sys.argv[4:]))
