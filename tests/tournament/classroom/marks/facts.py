"""The facts in an explanation, so that tests need not pin its wording."""

import re


def facts(text, words=""):
    """Return the numbers, the quoted names and any of the `words` in `text`, in their order."""
    wanted = "|".join([*words.split(), "None", "True", "False"])
    return " ".join(re.findall(rf"-?\d+(?:\.\d+)?%?|“[^”]*”|\b(?:{wanted})\b", text))
