"""The guest's main program, which sets up the sandbox and then handles the host's requests.

The module-level code runs once, while the runtime image is built, and the resulting memory becomes
the image. That code imports all permitted modules and installs the emulated operating system.

Two imported modules exist only inside an image. `wit_world` contains the functions that the host
provides. `guest_entry` is the application's request handler, chosen by `Recipe.entry`.
"""

from __future__ import annotations

from pymw_bridge.interpreter.guest import build_imports, stdlib

MISSING = stdlib.import_all()
stdlib.add_bz2()

import guest_entry  # type: ignore[import-not-found]  # noqa: E402
import wit_world  # type: ignore[import-not-found]  # noqa: E402

from pymw_bridge.interpreter.guest.bootstrap import Machine  # noqa: E402
from pymw_bridge.interpreter.guest.scheduler import SCHEDULER  # noqa: E402

_machine = Machine(wit_world)
for _name in guest_entry.DATA_FILES:
    _path = f"{build_imports.ROOT}/{_name}"
    _machine.files.mount(_path, build_imports.read(_path))
guest_entry.prepare(_machine)
build_imports.uninstall()
_machine.install()
guest_entry.rehearse(_machine)
_machine.freeze()


class WitWorld:
    """The functions that the guest exports to the host, as declared in `world.wit`."""

    def call(self, request: str) -> str:
        """Handle a request from the host and return the reply.

        Any pending emulated threads run before the reply is returned.
        """
        reply: str = guest_entry.answer(request)
        SCHEDULER.finish()
        return reply
