"""The agent API for editors, tests and notebooks on a student's computer.

Each file that `new` writes (see `teams/upload/api_shims.py`) imports a module of this package. An
editor resolves it to a `.pyi` file in this folder, and Python to the real module. Students' folders
therefore contain neither a path nor a copy of the API, and follow every upgrade.

The stubs are needed because the snake_case names exist only at run time.
`python -m scripts.api_stubs` generates them.
"""

from pacman_engine.agent_api import importing as _importing
from pacman_engine.cli.local.saved_course import prepare_imports as _prepare_imports

_importing.install(first=False)  # a student's own util.py must stay importable
_prepare_imports()
