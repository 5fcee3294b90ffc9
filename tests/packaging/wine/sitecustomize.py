"""Hides the functions of Windows that crash Wine 8. Python then uses its fallbacks."""

import _winapi
import sys

sys.modules["_wmi"] = None
vars(_winapi).pop("CopyFile2", None)
