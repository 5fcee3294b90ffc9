"""Private Redis and RabbitMQ servers for tests, each on free ports and in its own folder."""

from __future__ import annotations

import os
import signal
import socket
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from tests.certificate import certificate
from tests.live_site import free_port
from tests.subprocesses import await_true, find_program

_RABBITMQ = "/usr/lib/rabbitmq/bin/rabbitmq-server"  # The script on PATH switches to another user.
_ON_LOOPBACK = "-kernel inet_dist_use_interface {127,0,0,1}"
_LOW_CPU_FLAGS = "+S 1:1 +sbwt none +sbwtdcpu none +sbwtdio none"  # disables busy waiting
_STRICT = """[{rabbit, [
    {max_message_size, 2000000}, {consumer_timeout, 3000}, {channel_tick_interval, 500},
    {ssl_listeners, [{"127.0.0.2", %d}, {"127.0.0.1", %d}]},
    {ssl_options, [{certfile, "%s"}, {keyfile, "%s"}]}
]}]."""


class Redis:
    """A Redis server without persistence, which can be started and killed repeatedly."""

    def __init__(self, folder: Path, address: str = "127.0.0.1") -> None:
        self._folder = folder
        self._address = address
        self._port = free_port()
        self._processes: list[subprocess.Popen[bytes]] = []

    @property
    def url(self) -> str:
        return f"redis://{self._address}:{self._port}/0"

    def options(self) -> dict[str, str]:
        return {
            "port": str(self._port),
            "bind": self._address,
            "protected-mode": "no",
            "dir": str(self._folder),
            "save": "",
        }

    def start(self) -> None:
        self._folder.mkdir(exist_ok=True)
        args = [word for name, value in self.options().items() for word in (f"--{name}", value)]
        self._run([find_program("redis-server", "redis-server"), *args])
        self._await_port(self._port)

    def kill(self) -> None:
        """Kill the server and all its child processes."""
        while self._processes:
            process = self._processes.pop()
            with suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)
            process.wait()

    def _run(self, args: list[str], **environment: str) -> None:
        with (self._folder / "log").open("ab") as log:
            self._processes.append(
                subprocess.Popen(
                    args,
                    env={**os.environ, **environment},
                    cwd=self._folder,
                    stdin=subprocess.DEVNULL,
                    stdout=log,
                    stderr=log,
                    start_new_session=True,
                )
            )

    def _await_port(self, port: int) -> None:
        await_true(
            lambda: _accepts_connections(self._address, port),
            f"port {port} answers",
            self._processes[-1],
            log=(self._folder / "log").read_text,
        )


class RabbitMQ(Redis):
    """A RabbitMQ server that can be started and killed repeatedly. Its queues survive restarts."""

    @property
    def url(self) -> str:
        return f"amqp://guest:guest@{self._address}:{self._port}//"

    def start(self) -> None:
        self._folder.mkdir(exist_ok=True)
        assert os.path.exists(_RABBITMQ), "apt-get install rabbitmq-server"
        names, distribution = free_port(), free_port()
        epmd = {"ERL_EPMD_PORT": str(names), "ERL_EPMD_ADDRESS": "127.0.0.1"}
        self._run([find_program("epmd", "erlang-base")], **epmd)
        self._await_port(names)
        (self._folder / "plugins").write_text("[].")
        (self._folder / "advanced.config").write_text(self.settings())
        self._run(
            [_RABBITMQ],
            HOME=str(self._folder),
            RABBITMQ_NODENAME=f"test{self._port}@localhost",
            RABBITMQ_NODE_IP_ADDRESS=self._address,
            RABBITMQ_NODE_PORT=str(self._port),
            RABBITMQ_DIST_PORT=str(distribution),
            RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS=f"{_ON_LOOPBACK} {_LOW_CPU_FLAGS}",
            RABBITMQ_MNESIA_BASE=str(self._folder / "data"),
            RABBITMQ_LOG_BASE=str(self._folder / "logs"),
            RABBITMQ_ENABLED_PLUGINS_FILE=str(self._folder / "plugins"),
            RABBITMQ_ADVANCED_CONFIG_FILE=str(self._folder / "advanced.config"),
            RABBITMQ_PID_FILE=str(self._folder / "pid"),
            **epmd,
        )
        self._await_port(self._port)

    def settings(self) -> str:
        return "[]."


class StrictRabbitMQ(RabbitMQ):
    """A RabbitMQ server with TLS and tight limits: 2 MB per message, 3 s to acknowledge
    a message.
    """

    def settings(self) -> str:
        self.certificate, key = certificate(self._folder)
        self.tls_port = free_port()
        return _STRICT % (self.tls_port, self.tls_port, self.certificate, key)


@contextmanager
def running(broker: Redis) -> Iterator[Redis]:
    """Start the broker, and kill it when the block exits."""
    try:
        broker.start()
        yield broker
    finally:
        broker.kill()


def _accepts_connections(address: str, port: int) -> bool:
    try:
        socket.create_connection((address, port), timeout=1).close()
    except OSError:
        return False
    return True
