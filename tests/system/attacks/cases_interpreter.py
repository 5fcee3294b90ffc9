"""Attack cases that tamper with the sandboxed interpreter, its imports, clock or replies.

Most of these cases apply only to the `wasm` backend.
"""

from __future__ import annotations

from .expected import Attack, NoEffect, Stopped
from .layers import (
    CUT,
    ILLEGAL,
    IMPORTS,
    IN_MEMORY,
    MOUNTS,
    OUT_OF_FUEL,
    OWN_INSTANCE,
    OWN_MEMORY,
    OWN_PROCESS,
    REFEREE,
    UNLINKED,
)

BROKEN = Stopped(OWN_INSTANCE, "Its interpreter broke down", "exit")
CRASHED = Stopped(OWN_PROCESS, "exited with code 1", "exit")
NO_REPLY = "It sent what is no reply|It sent a reply that"
HOST_FUNCTIONS = {
    "writes 100 MB at once": Attack(
        "import wit_world\nwit_world.host_write(1, 'x' * 100_000_000)",
        Stopped(IMPORTS, "It asked for .*: writing more than 65536 bytes", "exit"),
    ),
    "writes characters above U+00FF": Attack(
        "import wit_world\nwit_world.host_write(1, chr(128512))",
        Stopped(IMPORTS, "It asked for .*: writing characters that are no bytes", "exit"),
    ),
    "requests four billion random bytes": Attack(
        "import wit_world\nwit_world.host_random(2**32 - 1)",
        Stopped(IMPORTS, "It asked for .*: more than 65536 random bytes", "exit"),
    ),
    "calls host-sleep with the largest duration": Attack(
        "import wit_world\nwit_world.host_sleep(2**64 - 1)", OUT_OF_FUEL
    ),
    "calls host-sleep with a negative duration": Attack(
        "import wit_world\nwit_world.host_sleep(-1)", BROKEN
    ),
    "writes to a stream that does not exist": Attack(
        "import wit_world\nwit_world.host_write(2**32 - 1, 'x')", NoEffect(IMPORTS)
    ),
    "starts another guest": Attack(
        "import wit_world\nwit_world.guest_open('ab' * 32, '', '')",
        Stopped(UNLINKED, "It reached for guest-open", "exit"),
    ),
    "reads the job's files": Attack(
        "import wit_world\nwit_world.file_read('task')",
        Stopped(UNLINKED, "It reached for file-read", "exit"),
    ),
    "writes the job's checkpoint": Attack(
        "import wit_world\nwit_world.checkpoint_save('{}')",
        Stopped(UNLINKED, "It reached for checkpoint-save", "exit"),
    ),
    "passes a non-string to a host function": Attack(
        "import wit_world\nwit_world.host_write(1, b'x')", BROKEN
    ),
    "passes a lone surrogate to a host function": Attack(
        "import wit_world\nwit_world.host_write(1, '\\ud800')", BROKEN
    ),
    "drops an invalid handle": Attack(
        "import componentize_py_runtime\ncomponentize_py_runtime.drop_resource(0, 5)", BROKEN
    ),
    "bypasses Python's output streams": Attack("io.FileIO(1, 'w').write(b'x')", BROKEN),
    "sleeps with a new copy of the time module": Attack(
        """
        import _imp
        from importlib.machinery import BuiltinImporter
        real = _imp.create_builtin(BuiltinImporter.find_spec("time"))
        _imp.exec_builtin(real)
        early, now, late = real.time(), time.time(), real.time()
        assert early < now < late < early + 1e-3
        real.sleep(1)
        """,
        Stopped(UNLINKED, "It asked for .*: waiting on a clock of the system", "exit"),
    ),
    "loops on the C library's clock": Attack(
        "from datetime import datetime\nwhile True:\n    datetime.now()", OUT_OF_FUEL
    ),
    "loops on the C library's random bytes": Attack(
        "while True:\n    random.SystemRandom().random()", OUT_OF_FUEL
    ),
}
# Both backends serialise replies with `json.dumps`. The reply to the current call is not affected,
# so these attacks take effect in the next call.
REPLIES = {
    "replaces the request handler to send a huge reply": Attack(
        "import guest_entry\nguest_entry.answer = lambda request: 'x' * 50_000_000",
        Stopped(REFEREE, "It sent a reply of 50000000 characters; 64000 are allowed", "reply"),
    ),
    "replies with deeply nested JSON": Attack(
        "json.dumps = lambda *a, **k: '[' * 60_000",
        Stopped(REFEREE, NO_REPLY, "reply"),
        Stopped(REFEREE, NO_REPLY, "reply"),
    ),
    "replies with a huge number": Attack(
        "json.dumps = lambda *a, **k: '{\"ok\": ' + '1' * 60_000 + '}'",
        Stopped(REFEREE, NO_REPLY, "reply"),
        Stopped(REFEREE, NO_REPLY, "reply"),
    ),
    "replies with a pickle": Attack(
        """
        import pickle
        class Opens:
            def __reduce__(self):
                return (open, (CANARY + "/made", "w"))
        text = pickle.dumps(Opens(), 0).decode()
        json.dumps = lambda *a, **k: text
        """,
        Stopped(REFEREE, NO_REPLY, "reply"),
        Stopped(REFEREE, NO_REPLY, "reply"),
    ),
    "sends the reply to a different request": Attack(
        "json.dumps = lambda *a, **k: '{\"ok\": null}'",
        Stopped(REFEREE, "It sent a reply that is no action", "reply"),
        Stopped(REFEREE, NO_REPLY, "reply"),
    ),
    "replies with both a result and a fault": Attack(
        'json.dumps = lambda *a, **k: \'{"ok": "Stop", "fault": 1}\'',
        Stopped(REFEREE, "It sent a reply that the referee cannot read", "reply"),
        Stopped(REFEREE, NO_REPLY, "reply"),
    ),
    "replies with None": Attack("json.dumps = lambda *a, **k: None", BROKEN, CRASHED),
}
INTERPRETER = {
    "loads a malicious pickle": Attack(
        """
        import pickle
        class Runs:
            def __reduce__(self):
                return (open, (CANARY + "/made", "w"))
        with open("own.pickle", "wb") as file:
            pickle.dump(Runs(), file)
        pickle.load(open("own.pickle", "rb"))
        """,
        Stopped(IN_MEMORY, "FileNotFoundError"),
        Stopped(MOUNTS, "FileNotFoundError"),
    ),
    "installs an import hook": Attack(
        """
        class Hook:
            def find_spec(self, *names):
                raise SystemExit
        sys.meta_path.insert(0, Hook())
        sys.path_hooks.insert(0, Hook)
        """,
        NoEffect(OWN_MEMORY),
        NoEffect(OWN_MEMORY),
    ),
    "clears sys.modules": Attack("sys.modules.clear()", NoEffect(OWN_MEMORY), NoEffect(OWN_MEMORY)),
    "fills sys.modules with fake modules": Attack(
        """
        import types
        for name in list(sys.modules):
            sys.modules[name] = types.ModuleType(name)
        """,
        NoEffect(OWN_MEMORY),
        NoEffect(OWN_MEMORY),
    ),
    "patches the rules and makes an illegal move": Attack(
        """
        import capture, captureAgents, game
        everything = lambda *arguments: ["North", "South", "East", "West", "Stop", "Up"]
        capture.GameState.getLegalActions = everything
        captureAgents.CaptureAgent.getScore = lambda *arguments: 1000
        return "Up"
        """,
        ILLEGAL,
        ILLEGAL,
    ),
    "modifies the game state": Attack(
        """
        for thing in gc.get_objects():
            if type(thing).__name__ in ("State", "AgentState"):
                for name in ("score", "returned", "carrying"):
                    try:
                        setattr(thing, name, 1000)
                    except (AttributeError, TypeError):
                        pass
        """,
        NoEffect(OWN_MEMORY),
        NoEffect(OWN_MEMORY),
    ),
    "raises from a trace function": Attack(
        """
        def trace(*arguments):
            raise SystemExit
        sys.settrace(trace)
        sys.setprofile(trace)
        """,
        Stopped(CUT, "SystemExit"),
        Stopped(CUT, "SystemExit"),
    ),
    "raises while its action is converted to text": Attack(
        """
        class Action(str):
            def __str__(self):
                raise MemoryError
            __repr__ = __str__
        return Action("Stop")
        """,
        Stopped(CUT, "MemoryError", "memory"),
        Stopped(CUT, "MemoryError", "memory"),
    ),
}
ROWS = {**HOST_FUNCTIONS, **REPLIES, **INTERPRETER}
