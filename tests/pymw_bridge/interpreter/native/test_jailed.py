"""Tests for a process in the native jail: termination, time and disk limits, and
start-up checks.
"""

from __future__ import annotations

import os
import re
import select
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
from contextlib import suppress
from pathlib import Path
from time import monotonic

import pytest

from pymw_bridge import linux
from pymw_bridge.interpreter.native import bubblewrap, isolation_layers, landlock, seccomp
from pymw_bridge.interpreter.native.channel import Closed, Stalled, TooSlow
from pymw_bridge.interpreter.native.client import JailClient
from pymw_bridge.interpreter.native.frames import BadFrame
from pymw_bridge.interpreter.native.limits import ProcessLimits
from pymw_bridge.interpreter.native.process import BRIDGE, NotIsolated, NotStarted, TooFull

from .probing import LONG_TIMEOUT, PROGRAM, ask
from .sigkill_attempts import SIGKILL_BY

pytestmark = pytest.mark.system

ROOT = Path(__file__).resolve().parents[4]


def exits_within(process, seconds=LONG_TIMEOUT):
    """Return True if the process with the pidfd `process` exits within `seconds`."""
    return bool(select.select([process], [], [], seconds)[0])


def exit_code(cell):
    """Wait for the jailed process to exit, even on a busy machine, and return its exit code."""
    cell.process.popen.wait(LONG_TIMEOUT)
    return cell.process.exit_code()


def test_the_kernel_reports_the_isolation_layers_as_active(prober):
    status = Path(f"/proc/{prober.open().process.number}/status").read_text().split("\n")
    rows = dict(line.split(":\t", 1) for line in status if ":\t" in line)
    assert (rows["Seccomp"], rows["NoNewPrivs"]) == ("2", "1")
    assert int(rows["CapEff"], 16) == int(rows["CapPrm"], 16) == 0
    assert "0" not in rows["Uid"].split()


def test_supplied_files_are_in_the_writable_working_directory(prober):
    cell = prober.open({"notes.txt": b"hello", "a/b/deep.txt": b"x"})
    source = "import os; open('a/new', 'w').write('y'); result = open('notes.txt').read(), "
    assert ask(cell, source + "sorted(os.listdir('a')), os.getcwd()").result == (
        "('hello', ['b', 'new'], '/home')"
    )


def test_a_supplied_file_may_exceed_the_write_limit(prober):
    cell = prober.open({"data": bytes(17_000_000)})
    assert ask(cell, "import os; result = os.path.getsize('data')").result == "17000000"


def test_standard_modules_can_be_imported_after_lockdown(prober):
    answer = prober.probe(
        "import xml.etree.ElementTree, sqlite3, decimal, statistics, csv, zoneinfo, email.message\n"
        "import concurrent.futures, multiprocessing, asyncio, html.parser, encodings.idna, bz2\n"
        "import tempfile, lzma, ctypes, signal, threading, uuid, hashlib, ssl, socket, shutil\n"
        "tempfile.TemporaryFile().write(b'x'); db = sqlite3.connect('f.db')\n"
        "db.execute('create table t (x)'); db.commit(); zoneinfo.ZoneInfo('UTC'); uuid.uuid4()\n"
        "result = 'ok'"
    )
    assert answer.result == "ok", answer


def test_the_parent_environment_does_not_reach_the_jail(prober, monkeypatch):
    monkeypatch.setenv("SECRET_KEY", "hidden")
    monkeypatch.setenv("PYTHONHASHSEED", "77")
    names = prober.probe("import os; result = ' '.join(sorted(os.environ))").result.split()
    assert set(names) == {
        *("HOME", "TMPDIR", "LC_ALL", "TZ", "PYTHONUTF8", "PYTHONHASHSEED"),
        *("OPENBLAS_NUM_THREADS", "OMP_NUM_THREADS", "MKL_NUM_THREADS"),
    } | ({"PWD"} & set(names))


def test_hashes_are_the_same_in_every_jail(prober):
    source = "result = hash('pacman'), list({'a', 'b', 'c', 'd'})"
    assert prober.probe(source).result == prober.probe(source).result


def test_only_the_pipes_and_standard_streams_of_the_jail_are_open(prober):
    found = prober.probe(
        "import os, stat\nresult = 0\nfor fd in range(3, 1000):\n"
        "    try: result += stat.S_ISFIFO(os.fstat(fd).st_mode) or 100\n"
        "    except OSError: pass"
    )
    assert found.result == "3"


def test_the_network_namespace_alone_blocks_access_to_local_servers(prober):
    with socket.create_server(("127.0.0.1", 0)) as server:
        port = server.getsockname()[1]
        answer = prober.probe_behind(
            [], f"import socket; socket.create_connection(('127.0.0.1', {port}), 2)"
        )
    assert answer.refused


# -- Termination --


@pytest.mark.parametrize("code", [0, 3, 127])
def test_the_exit_code_of_the_process_is_reported(prober, code):
    cell = prober.open()
    with pytest.raises(Closed):
        ask(cell, f"import os; os._exit({code})")
    assert exit_code(cell) == code


@pytest.mark.parametrize("code", [128 + 9, 255, -119])
def test_an_exit_code_cannot_imitate_sigkill(prober, code):
    cell = prober.open()
    with pytest.raises(Closed):
        ask(cell, f"import os; os._exit({code})")
    assert exit_code(cell) != -signal.SIGKILL
    assert exit_code(cell) == -signal.SIGSEGV  # the C library's last resort


@pytest.mark.parametrize(
    "source",
    [
        "import ctypes; ctypes.string_at(0)",
        "import os; os.abort()",
        "import sys; sys.setrecursionlimit(10**9)\nx = ()\n"
        "for _ in range(10**6): x = (x,)\nhash(x)",
    ],
    ids=["a null pointer", "abort", "a smashed stack"],
)
def test_a_crash_does_not_affect_other_jails(prober, source):
    cell, other = prober.open(), prober.open()
    with pytest.raises(Closed):
        ask(cell, source)
    assert exit_code(cell) in (-signal.SIGSEGV, -signal.SIGABRT)
    assert ask(other, "result = 1").result == "1"


@pytest.mark.parametrize("way", SIGKILL_BY)
def test_the_process_cannot_send_itself_sigkill(prober, way):
    head = "import ctypes, os, time\nlibrary = ctypes.CDLL(None)\n"
    assert prober.probe(f"{head}{SIGKILL_BY[way]}\nresult = 'alive'").result == "alive"


def test_an_external_kill_is_reported_as_a_signal(prober):
    cell = prober.open()
    os.kill(cell.process.number, signal.SIGKILL)
    with pytest.raises(Closed):
        ask(cell, "result = 1")
    assert exit_code(cell) == -signal.SIGKILL


def test_closing_a_jail_kills_a_busy_process(prober):
    cell = prober.open()
    with pytest.raises(TooSlow):
        ask(cell, "while True: pass", 0.2)
    process = linux.pidfd_open(cell.process.number)
    cell.close()
    assert exits_within(process, 0)
    os.close(process)
    cell.close()


def test_jails_leak_no_file_descriptors_however_they_end(prober, monkeypatch):
    prober.probe("result = 1")
    prober.close()
    before = len(os.listdir("/proc/self/fd"))
    for source in ("result = 1", "import os; os._exit(1)", "while True: pass"):
        cell = prober.open()
        with suppress(Closed, TooSlow):
            ask(cell, source, 0.1)
        cell.close()
        assert cell.process.popen.returncode is not None
    JailClient(PROGRAM, {}).close()
    monkeypatch.setattr(bubblewrap, "NAMESPACES", ("pid", "nonsense"))
    with pytest.raises(NotStarted):
        JailClient(PROGRAM, {}).ready()
    assert len(os.listdir("/proc/self/fd")) == before


HOLDER = """
import sys
sys.path[:0] = [{root!r}]
from tests.pymw_bridge.interpreter.native.probing import Prober
print(Prober().open(without={without!r}).process.number, flush=True)
sys.stdin.read()
"""


@pytest.mark.parametrize("without", [(), ("namespaces",)])
def test_the_jailed_process_dies_with_its_parent(without, tmp_path):
    holder = subprocess.Popen(
        [sys.executable, "-c", HOLDER.format(root=str(ROOT), without=without)],
        env={**os.environ, "TMPDIR": str(tmp_path)},  # The killed process leaves its folder behind.
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
    )
    process = linux.pidfd_open(int(holder.stdout.readline()))
    holder.kill()
    holder.communicate()
    assert exits_within(process)
    os.close(process)


# -- Time limits --


@pytest.mark.parametrize(
    "source",
    [
        "while True: pass",
        "7 ** 10 ** 8",
        "import re; re.match('(a+)+b', 'a' * 99)",
        "import time; time.sleep(99)",
        "import signal; signal.pause()",
        "while True: print('x' * 60000)",
        "import signal\nfor n in range(1, 65):\n"
        "  try: signal.signal(n, signal.SIG_IGN)\n"
        "  except (OSError, ValueError): pass\n"
        "while True: pass",
    ],
)
def test_endless_code_times_out_and_sleep_counts_as_used_time(prober, source):
    cell = prober.open()
    with pytest.raises(TooSlow):
        ask(cell, source, 0.4)
    assert cell.seconds >= 0.4


def test_the_process_is_stopped_between_requests(prober):
    cell = prober.open()
    ask(cell, "import threading")
    end, state = monotonic() + LONG_TIMEOUT, ""
    while state != "T" and monotonic() < end:  # Signals are delivered asynchronously.
        state = Path(f"/proc/{cell.process.number}/stat").read_text().rsplit(")", 1)[1].split()[0]
    assert state == "T"


def test_a_process_without_cpu_time_is_stalled_rather_than_too_slow(prober, monkeypatch):
    cell = prober.open()
    monkeypatch.setattr(cell._channel, "_wall_cap", lambda seconds: 0.3)
    monkeypatch.setattr(type(cell._stopwatch), "seconds", lambda self: 0.0)
    with pytest.raises(Stalled):
        ask(cell, "while True: pass", 5)


def test_the_wall_clock_limit_is_ten_times_the_time_limit_plus_a_minute(prober):
    assert prober.open()._wall_cap(3.0) == 90


# -- Disk limits --


def test_the_working_directory_is_a_small_ram_disk(prober):
    source = (
        "import os\ntry:\n  for n in range(99): open(str(n), 'wb').write(bytes(1_000_000))\n"
        "except OSError as error: result = os.strerror(error.errno), n"
    )
    found = prober.probe(source, without=("limits",)).result
    assert found.startswith("('No space left on device', 1")
    assert not Path("/home/0").exists()


def test_too_many_directory_entries_are_detected(prober):
    cell = prober.open(limits=ProcessLimits(folder_entries=500))
    with pytest.raises(TooFull, match="500"):
        ask(cell, "import os\nn = 0\nwhile True:\n  n += 1\n  os.mkdir(str(n))")


def test_supplied_files_do_not_count_against_the_entry_limit(prober):
    cell = prober.open({f"{n}.txt": b"" for n in range(100)}, ProcessLimits(folder_entries=20))
    with suppress(TooSlow):
        ask(cell, "while True: pass", 0.8)  # longer than the interval between disk checks


# -- Output and replies --


def test_long_output_keeps_its_head_and_tail(prober):
    cell = prober.open()
    ask(cell, "print('first')\nfor n in range(200): print(str(n) * 3000)\nprint('last')")
    cell.close()
    text = cell.stdout.text()
    assert text.startswith("first\n000")
    assert text.endswith("last\n")
    assert "bytes left out" in text
    assert len(text) < 140_000


def test_a_reply_that_is_too_large_is_refused_by_its_length(prober):
    limits = ProcessLimits(reply_bytes=1000)
    with pytest.raises(BadFrame, match="allowed"):
        prober.probe("result = 'x' * 1500", limits=limits)


def test_a_flood_of_replies_is_refused(prober):
    source = (
        "import os\nfor fd in range(3, 1000):\n"
        "  try:\n    while True: os.write(fd, b'\\x7f' * 65536)\n"
        "  except OSError: pass"
    )
    with pytest.raises(BadFrame):
        prober.probe(source)


# -- Failing closed --


def test_this_machine_has_all_layers():
    assert isolation_layers.missing_layers() == {}


@pytest.mark.parametrize(
    ("module", "name", "value", "said"),
    [
        (bubblewrap, "find", None, "bubblewrap"),
        (bubblewrap, "probe_error", "no permission", "namespaces.*no permission"),
        (landlock, "version", 0, "Landlock"),
        (seccomp, "available", False, "seccomp"),
    ],
)
def test_a_missing_layer_is_named(monkeypatch, module, name, value, said):
    monkeypatch.setattr(module, name, lambda: value)
    (missing,) = isolation_layers.missing_layers().values()
    assert re.search(said, missing)


def test_the_bubblewrap_error_is_included_for_a_missing_layer(monkeypatch):
    monkeypatch.setattr(bubblewrap, "NAMESPACES", ("pid", "nonsense"))
    (missing,) = isolation_layers.missing_layers().values()
    assert "--unshare-nonsense" in missing


def test_without_bubblewrap_nothing_starts(monkeypatch):
    monkeypatch.setattr(bubblewrap, "find", lambda: None)
    with pytest.raises(NotIsolated, match="bubblewrap"):
        JailClient(PROGRAM, {})


def test_a_bubblewrap_failure_is_reported_with_its_reason(monkeypatch):
    monkeypatch.setattr(bubblewrap, "NAMESPACES", ("pid", "nonsense"))
    cell = JailClient(PROGRAM, {})
    with pytest.raises(NotStarted, match="nonsense"):
        cell.ready()


def test_a_shared_namespace_is_detected_by_the_parent(monkeypatch):
    spaces = tuple(name for name in bubblewrap.NAMESPACES if name != "net")
    monkeypatch.setattr(bubblewrap, "NAMESPACES", spaces)
    cell = JailClient(PROGRAM, {})
    with pytest.raises(NotIsolated, match="net namespace"):
        cell.ready()
    cell.close()


def test_a_missing_seccomp_filter_is_detected_by_the_parent():
    cell = JailClient(
        PROGRAM, {}, layers=tuple(name for name in isolation_layers.LAYERS if name != "seccomp")
    )
    cell.process._layers = isolation_layers.LAYERS
    with pytest.raises(NotIsolated, match="seccomp"):
        cell.ready()
    cell.close()


# -- Running as a non-root user --

PLAIN_PYTHON = os.path.realpath(sys.executable)
NOBODY = 65534
BY_NOBODY = """
from probing import Prober
prober = Prober()
def alone(source, *layers):
    return prober.probe_behind(layers, source)
for answer in (
    prober.probe("import os; result = os.getuid(), os.getpid()"),
    prober.probe("import os; os.fork()"),
    prober.probe("import os; os.listdir('/')"),
    alone("import os; os.fork()", "limits"),
    alone("import os; result = os.fork() or os._exit(0)"),
    alone("open('/etc/passwd')"),
    alone("import os; os.setuid(0)"),
    alone("import os; open(os.__file__, 'a')"),
):
    print(answer.error or answer.result)
prober.close()
"""


BY_NOBODY_EXPECTED = """(65534, 1) PermissionError PermissionError BlockingIOError
2 FileNotFoundError OSError PermissionError"""


def can_be_started_by_others(python):
    with suppress(OSError):
        return subprocess.run([python, "-c", ""], user=NOBODY, cwd="/").returncode == 0
    return False


@pytest.fixture
def open_folder():
    """Return a world-readable folder with copies of `pymw_bridge` and the probe modules."""
    folder = Path(tempfile.mkdtemp(prefix="native-test-"))
    ignored = shutil.ignore_patterns("__pycache__")
    shutil.copytree(BRIDGE, folder / BRIDGE.name, ignore=ignored)
    for name in ("probing.py", "prober.py"):
        shutil.copy(Path(__file__).with_name(name), folder)
    folder.chmod(0o755)
    yield folder
    shutil.rmtree(folder)


@pytest.mark.root  # Otherwise the other tests run as an ordinary user already.
def test_a_non_root_user_gets_the_same_jail_through_a_user_namespace(open_folder):
    if not can_be_started_by_others(PLAIN_PYTHON):
        pytest.skip("other users may not start this Python")
    done = subprocess.run(
        [PLAIN_PYTHON, "-B", "-c", BY_NOBODY],
        user=NOBODY,
        group=NOBODY,
        extra_groups=[],
        cwd=open_folder,
        env={"PATH": os.defpath},
        capture_output=True,
        text=True,
    )
    assert (done.stdout.split(), done.stderr) == (BY_NOBODY_EXPECTED.split(), "")
