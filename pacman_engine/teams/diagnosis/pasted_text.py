"""Hints for text that was pasted along with code: prose, Markdown, notebook commands and so on."""

from __future__ import annotations

import keyword
import re
import unicodedata
from itertools import pairwise, takewhile

from pacman_engine.teams.diagnosis.hint_codes import Hint, HintCode
from pacman_engine.teams.interface import TeamFault
from pacman_engine.teams.upload.strip_literals import source_text, without_literals

_FENCE = "is a Markdown code fence, not Python code. Delete the fences and any text outside them."
_CONFLICT = (
    "is a Git merge conflict marker, not Python code. Keep one version of the lines between "
    "<<<<<<< and >>>>>>>, and delete the markers and the ======= line."
)
_NOTEBOOK = "is a notebook command, not Python code. Delete it: it works only in Jupyter or Colab."
_SHELL = "is a terminal command, not Python code. Delete it from the file."
_PROMPT = (
    "starts with a prompt from an interactive session, which is not Python code. Delete the "
    "prompts and any output between them."
)
_OUTPUT = "is part of an error message, not Python code. Delete the pasted output."
_DIFF = (
    "comes from a diff, which is not Python code. Delete the diff's headers and the lines marked "
    "with -, and remove the + from the start of the added lines."
)
_NUMBERED = (
    "starts with a line number, which is not Python code. Copy the code again without line numbers."
)
_HTML = (
    "contains HTML from a web page ({}), which is not Python code. Copy the code again from the "
    "raw file, or restore the original characters, such as < for &lt; and > for &gt;."
)
_LABEL = "is a label copied from a chat or a web page, not Python code. Delete it."
_PROSE = (
    "is ordinary text, not Python code. Delete it if it was pasted with the code, for example from "
    "a chat. To keep it as a comment, start the line with #."
)
_INVISIBLE = (
    "contains an invisible character ({}), which is not Python code. It usually comes from a web "
    "page or a PDF. Delete the character, or replace it with an ordinary space."
)

_STATEMENT = r"(?:(?:def|class|import|from|return|if|elif|else|for|while|try)\b|self\.|[\w.]+ = )"
# These markers can cause an error on another line, so the whole file is searched for them.
_MARKERS = (
    (r"```|~~~(?:python3?|py)?$", _FENCE),
    (r"(?:<{7}|={7}|>{7}|\|{7})(?: |$)", _CONFLICT),
)
_LINE_STARTS = (
    *_MARKERS,
    (r"%%\w|%[a-z_]{2,}(?: [^%*/+]|$)|! ?[a-z./]|get_ipython\(\)", _NOTEBOOK),
    (r">>>(?: |$)|\.\.\.:? +\w|(?:In|Out) ?\[[\d *]*\]:", _PROMPT),
    (r"\$ \w|(?:pip3?|conda|git|cd|python[\d.]*|pacman-engine) +(?:-\w|[\w./~]{2})", _SHELL),
    (r'Traceback \(most recent|File ".*", line \d', _OUTPUT),
    (rf"@@ .*@@|diff --git |(?:\+\+\+|---) \S+\.py|[+-](?! ?self\.)\s*{_STATEMENT}", _DIFF),
    (rf"\d+[:|.]?\s*{_STATEMENT}", _NUMBERED),
    (r"(?i:copy(?: code)?|copy ?edit)$", _LABEL),
    (r"(?:[-*_] ?){3,}$|\|(?: ?:?-+:? ?\|)+$|(?:[-*] |\d+\. )?\*\*[^*]+\*\*", _PROSE),
)
_LABELS = frozenset({"python", "python3", "Python", "py", "bash", "Copy", "Edit", "CopyEdit"})
_NOTEBOOK_MODULES = re.compile(r"\b(?:import|from) +(?:google\.colab|IPython|ipywidgets)\b")
_ENTITY_OR_TAG = re.compile(
    r"&(?:lt|gt|amp|quot|apos|nbsp|#\d+|#x[\da-fA-F]+);"
    r"|</(?:pre|code|span|div|p)>|<(?:pre|code|span|div|p|br)(?: [\w-]+=[^<>]*| ?/)?>"
)
_NO_NAME = re.compile(r"NameError: name '(\w+)' is not defined")
_NON_PRINTABLE = re.compile(r"invalid non-printable character U\+([\dA-F]{4})\b")
_BULLET = re.compile(r"^(?:[-*>|•]|\d+[.)]) +")
_APOSTROPHE = re.compile(r"(?<=[A-Za-z])['\u2019](?=(?:s|t|d|m|ll|re|ve) )")
_CODE_SIGNS = re.compile(r"[=\[{]|\w\(|\bself\.")
_SENTENCE_ENDS = (".", "!", "?", "\u3002", "\uff01", "\uff1a")
_LIKE_KEYWORDS = frozenset({*map(str.lower, keyword.kwlist), "print", "exec", "match", "case"})


def pasted_hint(fault: TeamFault) -> Hint | None:
    text = _describe(fault)
    return Hint(HintCode.PASTED_TEXT, text) if text else None


def _describe(fault: TeamFault) -> str:
    frame = next((frame for frame in reversed(fault.traceback) if frame["own"]), None)
    if frame is None:
        return ""
    line = frame["code"].strip()
    if not fault.is_syntax_error:
        found = _at_run_time(fault, line)
    elif fault.traceback[-1] is not frame:  # the error is in a string passed to eval or exec
        return ""
    else:
        found = _in_line(line, fault.message)
        if not found:
            return _marker_in(frame["file"], fault.files.get(frame["file"], b""))
    return f"This line {found}" if found else ""


def _in_line(line: str, message: str) -> str:
    if html := _html(line):
        return html
    for pattern, found in _LINE_STARTS:
        if re.match(pattern, line):
            return found
    if "triple-quoted" not in message and _is_prose(line):
        return _PROSE
    if code := _NON_PRINTABLE.search(message):
        name = unicodedata.name(chr(int(code[1], 16)), "control character")
        return _INVISIBLE.format(f"U+{code[1]}, {name.lower()}")
    return ""


def _at_run_time(fault: TeamFault, line: str) -> str:
    """Return advice if pasted text in `line` caused a run-time error, otherwise "".

    Some text copied from a web page or notebook happens to compile. Examples are `a &lt; b` and a
    line with only the word `python`.
    """
    if fault.error == "ModuleNotFoundError" and _NOTEBOOK_MODULES.search(line):
        return _NOTEBOOK
    name = found[1] if (found := _NO_NAME.match(fault.message)) else ""
    if name == "get_ipython":
        return _NOTEBOOK
    if name and f"&{name};" in line:
        return _html(line)
    return _LABEL if name == line and name in _LABELS else ""


def _html(line: str) -> str:
    for found in _ENTITY_OR_TAG.finditer(line):
        is_in_code = without_literals(line[: found.start()] + "\0").endswith("\0")
        if is_in_code:
            return _HTML.format(found[0][:40])
    return ""


def _marker_in(name: str, data: bytes) -> str:
    code = without_literals(source_text(data))
    for pattern, found in _MARKERS:
        if marker := re.search(rf"^[ \t]*+(?:{pattern})", code, re.MULTILINE):
            number = code.count("\n", 0, marker.start()) + 1
            return f"Line {number} of {name} {found}"
    return ""


def _is_prose(line: str) -> bool:
    """Return True if the line reads like a sentence or a heading, not like code with a typo."""
    text = _APOSTROPHE.sub("", re.sub(r"`[^`]+`", "code", _BULLET.sub("", line)))
    text = without_literals(text).strip()
    words = text.split()
    if not words:
        return False
    # Python never has two names in a row, but a single pair is a common typo.
    is_name = [word.isidentifier() and word.lower() not in _LIKE_KEYWORDS for word in words]
    if len(list(takewhile(bool, is_name))) >= 3 and words[0].istitle():
        return True
    if _CODE_SIGNS.search(text):
        return False
    pairs = sum(
        first[-1].isalnum() and _is_plain_word(first) and _is_plain_word(second)
        for first, second in pairwise(words)
    )
    if words[0].rstrip(":").lower() in _LIKE_KEYWORDS and words[0] not in ("In", "As", "And"):
        is_sentence = len(words) > 3 and (pairs > 0 or words[0].istitle())
        return is_sentence and (text.endswith(_SENTENCE_ENDS) or (pairs > 1 and text[-1] != ":"))
    letters = [character for character in text if character.isalpha()]
    if not letters or letters[0].islower():
        return pairs > 1 or (pairs > 0 and text.endswith(_SENTENCE_ENDS))
    if len(words) == 1:
        is_heading = text[:-1].isalpha() and text.endswith(("!", "?", ":"))
        return is_heading or not letters[0].isupper()  # a writing system without case
    return pairs > 0 or (words[0].rstrip(",").isalpha() and text.endswith((*_SENTENCE_ENDS, ":")))


def _is_plain_word(word: str) -> bool:
    word = word.lstrip("(¡¿").rstrip(".,:;!?)")
    return word.isidentifier() and word.lower() not in _LIKE_KEYWORDS
