"""Messages and hints about modules that a team imports but that are not available."""

from __future__ import annotations

import sys
from collections.abc import Iterable

from pacman_engine.agent_api.importing import FLAT_NAMES
from pacman_engine.teams.diagnosis.common_packages import COMMON_PACKAGES, NEED_THREADS
from pacman_engine.teams.diagnosis.hint_codes import Hint, HintCode
from pacman_engine.teams.diagnosis.python2 import renamed_module_advice
from pacman_engine.teams.interface import MissingModule, TeamFault

_AVAILABLE = (
    "Agents can import their own files, the game's modules and most of Python's standard library."
)
_OWN_FILE = "If the module is your own code, put it next to your main file in the zip."
_NEEDED_BY_LIBRARY = (
    "The part of the course library that you used needs it. Avoid that part, or tell your "
    "instructor."
)
_MAX_NAMED_MODULES = 8
_TRAINING_ONLY = (
    "If you need the module only for training or plotting, import it inside the function that "
    "uses it. Save trained weights and tables in files that json or numpy can read. You can also "
    "ask your instructor about native tournaments (--sandbox native), which can have more "
    "packages."
)
_NOT_INSTALLED = (
    "It is not among the packages that are installed for native matches. On a site, ask your "
    "instructor. On your own computer, set NATIVE_PACKAGES to the folder that contains it."
)
_NEEDS_THREADS = (
    "This package is not supported, even in native tournaments, because it needs threads, which "
    "agents cannot start. Save your weights as numpy arrays. If your course's native tournaments "
    "have torch and Keras, `import keras` also works, and loads your .keras file without "
    "TensorFlow."
)
_NUMPY = (
    "This runtime image was built without numpy. To add numpy on your own computer, run "
    "`pacman-engine image build --numpy`."
)
_NO_SCREEN = "Agents run without a screen, so remove the code that opens windows or draws graphics."
_NO_NETWORK = "Agents have no network access, so remove the code that needs it."
_NEEDS_FULL_OS = (
    "This part of Python needs a full operating system, which the sandbox does not have. Remove "
    "the code that uses it."
)
_GUI_MODULES = frozenset({"tkinter", "Tkinter", "turtle", "idlelib", "curses", "pygame", "pyglet"})
_NETWORK_MODULES = frozenset(
    {"http", "httplib", "urllib", "urllib2", "ssl", "ftplib", "smtplib", "xmlrpc", "webbrowser"}
    | {"requests", "telnetlib", "socketserver", "wandb"}
)
_REMOVED = {
    "imp": "importlib",
    "asyncore": "selectors",
    "asynchat": "selectors",
    "distutils": "shutil and sysconfig",
    "pipes": "shlex and subprocess",
}
_COMMON_STDLIB_MODULES = (
    "random",
    "math",
    "time",
    "collections",
    "itertools",
    "functools",
    "heapq",
    "typing",
)


def missing_hint(fault: TeamFault) -> Hint | None:
    """Name the missing modules and give advice for each, if the fault is a failed import."""
    if fault.error != "ModuleNotFoundError" or not fault.module:
        return None
    found = fault.missing or (_without_location(fault.module),)
    names = [f"{each['module']}{_location_text(each)}" for each in found]
    sentences = [f"{_join_with_and(names)} {'is' if len(names) == 1 else 'are'} not available."]
    advice: dict[str, list[str]] = {}
    library = fault.library_modules
    for each in found:
        module = each["module"]
        text = _native_advice(module, fault) or _library_advice(module, fault)
        advice.setdefault(text or _advice(module, library), []).append(module)
    for text, modules in advice.items():
        sentences.append(text if len(advice) == 1 else f"For {_join_with_and(modules)}: {text}")
    if _NEEDS_THREADS in advice:
        return Hint(HintCode.UNSUPPORTED_PACKAGE, " ".join(sentences))
    code = HintCode.MISSING_NUMPY if _NUMPY in advice else HintCode.MISSING_MODULE
    return Hint(code, " ".join([*sentences, _AVAILABLE, *_library_note(library)]))


def _native_advice(module: str, fault: TeamFault) -> str:
    if fault.limits is None:  # The agent runs in the student's own Python.
        return ""
    if module.partition(".")[0] in NEED_THREADS:
        return _NEEDS_THREADS
    if not fault.limits.is_native or module not in COMMON_PACKAGES:
        return ""
    is_for_keras = module == "torch" and any("keras" in frame["code"] for frame in fault.traceback)
    return f"Keras runs on torch here. {_NOT_INSTALLED}" if is_for_keras else _NOT_INSTALLED


def _library_advice(module: str, fault: TeamFault) -> str:
    """Return advice if the module belongs to the course's library, or the library imported it."""
    package = module.partition(".")[0]
    if package in fault.library_modules:
        return f"Check the spelling against the files of {package} in the course library."
    importer = fault.traceback[-1]["file"] if fault.traceback else ""
    path = importer.removeprefix(fault.main[: fault.main.rfind("/") + 1])
    in_library = fault.library and path in fault.library.files and importer not in fault.files
    return _NEEDED_BY_LIBRARY if in_library and package != "numpy" else ""


def _library_note(modules: list[str]) -> list[str]:
    names = modules[:_MAX_NAMED_MODULES]
    if len(modules) > len(names):
        names.append(f"{len(modules) - len(names)} more")
    return [f"The course library adds {_join_with_and(names)}."] if names else []


def unused_imports_note(spared: Iterable[MissingModule]) -> str:
    """Return a note about failed imports that no code uses, or "" if there are none."""
    lines: dict[str, list[str]] = {}
    for each in spared:
        places = lines.setdefault(each["module"], [])
        places += {f"{each['file']}, line {each['line']}"} - set(places)
    if not lines:
        return ""
    names = _join_with_and([f"{module} ({'; '.join(places)})" for module, places in lines.items()])
    verb, them = ("is", "it") if len(lines) == 1 else ("are", "them")
    return (
        f"{names} {verb} not available here. Your agent can still play, because no code that runs "
        f"in a match uses {them}. You can delete any import that you do not need elsewhere."
    )


def missing_in_sandbox_note(modules: list[str]) -> str:
    """Return a message for a student whose submission needs `modules`, which the sandbox lacks."""
    if modules == ["numpy"]:
        return (
            "This submission needs numpy, but this runtime image was built without it. The "
            "submission can play only with an image that includes numpy."
        )
    return (
        "This submission can play only in native tournaments, because the sandbox does not have "
        f"{_join_with_and(modules)}. Native tournaments use the server's own Python instead."
    )


def _without_location(module: str) -> MissingModule:
    return MissingModule(module=module, file="", line=0, used_in="", used_line=0)


def _location_text(each: MissingModule) -> str:
    if not each["line"]:
        return ""
    place = f"{each['file']}, line {each['line']}"
    if not each["used_line"]:
        return f" ({place})"
    same = each["used_in"] == each["file"]
    used = f"line {each['used_line']}" if same else f"{each['used_in']}, line {each['used_line']}"
    return f" ({place}; used in {used})"


def _join_with_and(names: list[str]) -> str:
    return " and ".join(filter(None, (", ".join(names[:-1]), names[-1])))


def _advice(module: str, library: list[str]) -> str:
    package = module.partition(".")[0]
    if package == "numpy":
        return _NUMPY
    for modules, text in ((_GUI_MODULES, _NO_SCREEN), (_NETWORK_MODULES, _NO_NETWORK)):
        if package in modules:
            return text
    if package in COMMON_PACKAGES:
        return _TRAINING_ONLY
    if package in _REMOVED:
        return f"This module has been removed from Python. Try {_REMOVED[package]} instead."
    if renamed_module_advice(package):
        return renamed_module_advice(package)
    if package in sys.stdlib_module_names and module == package:
        return _NEEDS_FULL_OS
    from difflib import get_close_matches  # Imported only after a fault, to save start-up time.

    known = [
        *library,
        *FLAT_NAMES,
        *(f"contest.{name}" for name in FLAT_NAMES),
        *COMMON_PACKAGES,
        *_COMMON_STDLIB_MODULES,
    ]
    meant = get_close_matches(module, known, 1, 0.8)
    return f"Did you mean {meant[0]}? {_OWN_FILE}" if meant else _OWN_FILE
