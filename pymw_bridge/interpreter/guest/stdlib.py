"""The standard library modules that are available in the sandbox.

They are imported while the runtime image is built, and no others can be imported later. The list
has every module that real agents use and that works without an operating system. It also has their
lazily imported dependencies, which were found by running the imports in the sandbox. GUI toolkits,
servers, compilers and modules that need an operating system are deliberately left out.
"""

from __future__ import annotations

import sys
from importlib import import_module
from types import ModuleType
from typing import NoReturn

from pymw_bridge.interpreter.guest import numpy_support

MODULES = [
    "__future__",
    "abc",
    "argparse",
    "array",
    "ast",
    "base64",
    "bdb",
    "binascii",
    "bisect",
    "builtins",
    "calendar",
    "cmath",
    "cmd",
    "code",
    "codecs",
    "collections",
    "collections.abc",
    "colorsys",
    "concurrent.futures",
    "concurrent.futures.thread",
    "configparser",
    "contextlib",
    "contextvars",
    "copy",
    "copyreg",
    "csv",
    "dataclasses",
    "datetime",
    "dbm",
    "dbm.dumb",
    "decimal",
    "difflib",
    "dis",
    "doctest",
    "enum",
    "errno",
    "filecmp",
    "fileinput",
    "fnmatch",
    "fractions",
    "functools",
    "gc",
    "genericpath",
    "getopt",
    "getpass",
    "gettext",
    "glob",
    "graphlib",
    "gzip",
    "hashlib",
    "heapq",
    "hmac",
    "html",
    "html.parser",
    "importlib",
    "importlib.abc",
    "importlib.machinery",
    "importlib.metadata",
    "importlib.resources",
    "importlib.util",
    "inspect",
    "io",
    "itertools",
    "json",
    "keyword",
    "linecache",
    "locale",
    "logging",
    "logging.config",
    "logging.handlers",
    "marshal",
    "math",
    "mimetypes",
    "multiprocessing",
    "multiprocessing.pool",
    "numbers",
    "opcode",
    "operator",
    "optparse",
    "os",
    "os.path",
    "pathlib",
    "pdb",
    "pickle",
    "pickletools",
    "pkgutil",
    "platform",
    "posixpath",
    "pprint",
    "profile",
    "pstats",
    "py_compile",
    "queue",
    "quopri",
    "random",
    "re",
    "reprlib",
    "runpy",
    "sched",
    "secrets",
    "select",
    "selectors",
    "shelve",
    "shlex",
    "shutil",
    "signal",
    "site",
    "socket",
    "sre_compile",
    "sre_constants",
    "sre_parse",
    "stat",
    "statistics",
    "string",
    "string.templatelib",
    "stringprep",
    "struct",
    "subprocess",
    "symtable",
    "sys",
    "sysconfig",
    "tabnanny",
    "tempfile",
    "textwrap",
    "threading",
    "time",
    "timeit",
    "token",
    "tokenize",
    "tomllib",
    "trace",
    "traceback",
    "tracemalloc",
    "types",
    "typing",
    "unicodedata",
    "unittest",
    "unittest.mock",
    "urllib.parse",
    "uuid",
    "warnings",
    "weakref",
    "xml.etree.ElementTree",
    "zipfile",
    "zlib",
    # Modules that the standard library imports lazily.
    "_ast_unparse",
    "_pylong",
    "_strptime",
    "email.parser",
    "importlib.metadata._adapters",
    "importlib.readers",
    "importlib.resources._adapters",
    "encodings.ascii",
    "encodings.charmap",
    "encodings.base64_codec",
    "encodings.cp1252",
    "encodings.hex_codec",
    "encodings.cp437",
    "encodings.iso8859_1",
    "encodings.iso8859_15",
    "encodings.punycode",
    "encodings.utf_16_be",
    "encodings.utf_16_le",
    "encodings.utf_32",
    "encodings.idna",
    "encodings.latin_1",
    "encodings.rot_13",
    "encodings.utf_16",
    "encodings.utf_8",
    "encodings.utf_8_sig",
    "encodings.unicode_escape",
    "encodings.raw_unicode_escape",
]


def import_all() -> list[str]:
    """Import all permitted modules, including numpy if present. Return the names that failed."""
    missing = []
    for name in [*MODULES, *numpy_support.modules()]:
        try:
            import_module(name)
        except ImportError:
            missing.append(name)
    return missing


def add_bz2() -> None:
    """Stub out `bz2`'s C library, for packages such as networkx that import `bz2` without using it.

    Call this after `import_all`, so that `shutil` and `zipfile` do not offer the format.
    """

    def unavailable(*arguments: object) -> NoReturn:
        raise NotImplementedError("bz2 compression is not available in the sandbox. Use gzip.")

    stub = sys.modules["_bz2"] = ModuleType("_bz2")
    vars(stub).update(BZ2Compressor=unavailable, BZ2Decompressor=unavailable)
    import_module("bz2")
