"""Downloads numpy's source code from PyPI and compiles it for the sandbox's interpreter.

An interrupted build resumes where it stopped. The source is not modified. numpy is compiled without
the features that a guest lacks: threads, SIMD instructions and BLAS.
"""

from __future__ import annotations

import re
import shutil
import sys
import tarfile
from pathlib import Path

from pymw_bridge.interpreter.cpus import usable_cpus
from pymw_bridge.interpreter.errors import ImageError
from pymw_bridge.interpreter.packages import compiler, headers, key, libraries
from pymw_bridge.interpreter.packages.build_helpers import atomic_folder, run
from pymw_bridge.interpreter.packages.tools import Tools, download_source
from pymw_bridge.interpreter.progress import Progress

HERE = Path(__file__).parent
MIN_FREE_BYTES = 2 * 10**9
MEMORY_PER_COMPILER = 10**9
MAX_COMPILERS = 4
SUFFIX = ".cpython-314-wasm32-wasi.so"
_OPTIONS = (
    *("-Dbuildtype=release", "-Dblas=none", "-Dlapack=none", "-Dallow-noblas=true"),
    *("-Ddisable-threading=true", "-Ddisable-optimization=true", "-Ddisable-highway=true"),
    *("-Ddisable-svml=true", "-Ddisable-intel-sort=true", "-Dcpu-baseline=none"),
    "-Dcpu-dispatch=none",
)
_EXCLUDED = {"tests", "f2py", "distutils", "_pyinstaller", "doc", "include"}
_COMPILED = re.compile(r"^(numpy/\S+\.so): ", re.MULTILINE)
_NOT_NEEDED = re.compile("test|_simd")
_BUILD_MACHINE = re.compile(r'"commands": .*,|"(?:build|Python Information)": \{[^}]*\},')
_DONE = re.compile(r"\[(\d+)/(\d+)\]")


def make(store: Path, progress: Progress) -> Path:
    """Build numpy if necessary, and return the folder to include in a runtime image.

    The result is stored in `store` under a name derived from `key()`. Only one process may call
    this at a time. Raises `ImageError` with a one-sentence reason if the build fails.
    """
    with atomic_folder(store / key()[:32]) as made:
        if made is None:
            return store / key()[:32]
        work = store / f"work-{key()[:16]}"
        _delete_other_builds(store, work)
        _require_machine(store)
        _Build(work, progress).build_into(made)
    shutil.rmtree(work, ignore_errors=True)
    return store / key()[:32]


def _delete_other_builds(store: Path, work: Path) -> None:
    """Delete the finished and unfinished builds of other versions from `store`."""
    for path in store.iterdir():
        if path.name != f"{key()[:32]}.new" and path != work:
            shutil.rmtree(path, ignore_errors=True)


def _require_machine(store: Path) -> None:
    if sys.platform != "linux":
        raise ImageError(
            "numpy for the sandbox can only be built on Linux. Download the runtime image from"
            " your course's site and pass it with --image."
        )
    free = shutil.disk_usage(store).free
    if free < MIN_FREE_BYTES:
        raise ImageError(
            f"Building numpy for the sandbox temporarily needs {MIN_FREE_BYTES / 1e9:.0f} GB of "
            f"disk space, but {store} has only {free / 1e9:.1f} GB free."
        )


def compiler_count() -> int:
    """Return how many compilers can run in parallel without exhausting this machine's memory."""
    try:
        meminfo = Path("/proc/meminfo").read_text("ascii")
        available = int(meminfo.partition("MemAvailable:")[2].split()[0]) * 1024
    except OSError, ValueError, IndexError:
        available = 0
    return max(1, min(MAX_COMPILERS, usable_cpus(), available // MEMORY_PER_COMPILER))


class _Build:
    """One numpy build in its own working folder. Steps that are already complete are skipped."""

    def __init__(self, work: Path, progress: Progress) -> None:
        self._progress = progress
        self._headers = headers.host_headers()
        self._kit, self._source, self._build = work / "kit", work / "source", work / "build"
        progress("Downloading the build tools for numpy (about 100 MB)")
        self._tools = Tools(work / "tools")

    def build_into(self, made: Path) -> None:
        """Run all build steps and put the importable numpy package in the folder `made`."""
        self._make_kit()
        self._download()
        self._configure()
        self._compile()
        self._collect(made)

    def _run(
        self, command: list[str | Path], step: str, line: Progress = lambda text: None
    ) -> None:
        run(command, self._tools.environment, f"numpy could not be {step}", line)

    def _compiler(self, language: str) -> list[str]:
        program = [sys.executable, "-I", "-S", compiler.__file__]
        return [*program, str(self._tools.zig), str(self._kit), language]

    def _make_kit(self) -> None:
        """Create the folder with the interpreter's headers and libraries that the
        compiler needs.
        """
        with atomic_folder(self._kit) as new:
            if new is None:
                return
            self._progress("Extracting the Python libraries from the image builder")
            (new / "lib").mkdir()
            settings = libraries.unpack(new / "lib")
            headers.make(self._headers, settings, new / "include")
            command = [
                sys.executable,
                "-I",
                "-S",
                compiler.__file__,
                str(self._tools.zig),
                str(new),
            ]
            self._run(
                [*command, "cc", "-c", HERE / "c" / "sizes.c", "-o", new / "sizes.o"], "linked"
            )
            throw = new / "lib" / "throw.o"
            self._run([*command, "cc", "-O2", "-c", HERE / "c" / "throw.c", "-o", throw], "linked")
            runtime = self._tools.zig.parent / "lib" / "compiler_rt.zig"
            target = ["-target", "wasm32-wasi", "-fPIC", "-O", "ReleaseSmall"]
            library = f"-femit-bin={new / 'lib' / 'librt.a'}"
            self._run([self._tools.zig, "build-lib", *target, library, runtime], "linked")

    def _download(self) -> None:
        with atomic_folder(self._source) as new:
            if new is None:
                return
            self._progress("Downloading the numpy source code")
            download_source(HERE / "numpy.txt", new)
            (archive,) = new.glob("*.tar.gz")
            with tarfile.open(archive) as content:
                content.extractall(new)  # noqa: S202 - pip has verified the hash
            (folder,) = new.glob("*/")
            folder.rename(new / "numpy")

    def _configure(self) -> None:
        configured = self._build / "configured"
        if configured.exists():
            return
        self._progress("Configuring numpy")
        shutil.rmtree(self._build, ignore_errors=True)
        cross = self._kit / "cross.ini"
        cross.write_text(self._cross_file(), "utf-8")
        source = self._source / "numpy"
        meson = source / "vendored-meson" / "meson" / "meson.py"
        setup = [sys.executable, str(meson), "setup", str(self._build), str(source)]
        self._run([*setup, "--cross-file", cross, *_OPTIONS], "configured")
        configured.touch()

    def _cross_file(self) -> str:
        """Return the content of the meson cross file that describes the WASI target."""
        programs = {
            "c": self._compiler("cc"),
            "cpp": self._compiler("c++"),
            "ar": [str(self._tools.zig), "ar"],
            "strip": ["true"],
            "python": [sys.executable],
        }
        return "\n".join(
            [
                "[binaries]",
                *(f"{name} = {command!r}" for name, command in programs.items()),
                *("[host_machine]", "system = 'wasi'", "cpu_family = 'wasm32'", "cpu = 'wasm32'"),
                *("endian = 'little'", "[properties]", "needs_exe_wrapper = true"),
                *("skip_sanity_check = true", "longdouble_format = 'IEEE_QUAD_LE'", ""),
            ]
        )

    def _compile(self) -> None:
        ninja: list[str | Path] = [self._tools.ninja, "-C", self._build]
        targets: list[str] = []
        self._run([*ninja, "-t", "targets", "all"], "compiled", targets.append)
        wanted = _COMPILED.findall("\n".join(targets))

        def line(text: str) -> None:
            if done := _DONE.match(text):
                self._progress(f"Compiling numpy: {done[1]} of {done[2]} steps")

        modules = [name for name in wanted if not _NOT_NEEDED.search(name)]
        self._run([*ninja, "-j", str(compiler_count()), *modules], "compiled", line)

    def _collect(self, made: Path) -> None:
        """Copy numpy's Python files and compiled modules into the folder `made`."""
        source = self._source / "numpy"
        generated = [self._build / "numpy" / name for name in ("__config__.py", "version.py")]
        for base, paths in (
            (source, (source / "numpy").rglob("*.py")),
            (self._build, (path for path in generated if path.exists())),
            (self._build, (self._build / "numpy").rglob("*.so")),
        ):
            for path in paths:
                inner = path.relative_to(base)
                if _EXCLUDED.isdisjoint(inner.parts) and not path.is_dir():
                    if path.suffix == ".so":
                        inner = inner.with_name(path.name.partition(".")[0] + SUFFIX)
                    (made / inner).parent.mkdir(parents=True, exist_ok=True)
                    shutil.copyfile(path, made / inner)
        configuration = made / "numpy" / "__config__.py"
        configuration.write_text(without_build_machine(configuration.read_text("utf-8")), "utf-8")


def without_build_machine(configuration: str) -> str:
    """Remove the build machine's paths, processor and Python from numpy's `__config__.py`.

    The file becomes part of the runtime image, which must not depend on where it was built.
    """
    return _BUILD_MACHINE.sub("", configuration)
