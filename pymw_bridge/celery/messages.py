"""The JSON messages between masters and Celery workers, parsed with size limits.

The worker sends requests and the master replies. The broker may lose or duplicate any message. A
worker therefore repeats a request until it gets a reply, and a repeated request gets the same
reply. A message's `attempt` field is an ID that the worker chooses for one run of a task.

The requests are:

- `work` asks for a task and contains `host`, the machine's name. The reply has `document` (the
  function call to run), `files` (the SHA-256 of each data file) and `timeout` (in seconds). The
  reply is empty if no task is waiting. If the request has `can_rest`, the reply may instead have
  `rest`, the seconds for which a worker whose tasks have failed should ask for no other.
- `piece` asks for a chunk of a file, by `sha256` and `offset`. The reply has the chunk as `data`,
  or is empty if the file is gone.
- `beat` is a heartbeat with the task's `progress`. The reply has `wanted`, which is false if the
  worker should stop.
- `part` sends a chunk of a large result as `data`, with its `offset`. The reply is the same as for
  `beat`.
- `end` sends the `result` (see `pack_output`), or its last chunk. The reply is empty.
- `back` returns the task because the worker is shutting down, or must first download or compile
  the task's runtime image. Request and reply are empty.

Brokers limit the size of a message. A `document` that is larger than `CHUNK_SIZE` is therefore
replaced by its `sha256`, and the worker fetches it like a file.

The master sends two messages on its own initiative: `stop` cancels an attempt, and `gone` announces
that the master is shutting down.
"""

from __future__ import annotations

import base64
import binascii
import zlib
from dataclasses import dataclass, field
from typing import Any

from pymw_bridge.codec import Limits, canonical, read_document
from pymw_bridge.errors import CodecError

__all__ = ["CHUNK_SIZE", "MAX_RESULT_SIZE", "Message", "decode_bytes", "encode_bytes"]

CHUNK_SIZE = 1 << 20
"""Maximum bytes of a file, task document or result that one message carries."""
MAX_RESULT_SIZE = 128 << 20
"""Maximum size of a complete result, in bytes."""
_FORMAT = "pymw-celery/1"
_LIMITS = Limits(size=MAX_RESULT_SIZE)
_SCHEMA: dict[str, Any] = {
    "kind": str,
    "sender": str,
    "number": str,
    "attempt": str,
    "content": dict,
}


@dataclass(frozen=True, slots=True)
class Message:
    """A message between a master and a worker.

    `sender` is the name of the sender's inbox queue. `number` matches a reply to its request.
    `attempt` identifies one run of a task.
    """

    kind: str
    sender: str = ""
    number: str = ""
    attempt: str = ""
    content: dict[str, Any] = field(default_factory=dict)

    def dump(self) -> str:
        return canonical({"format": _FORMAT, **{name: getattr(self, name) for name in _SCHEMA}})

    @classmethod
    def load(cls, text: str | bytes) -> Message:
        """Parse and validate a message. Raise `CodecError` if it is invalid."""
        return cls(**read_document(text, _FORMAT, _SCHEMA, _LIMITS))


def encode_bytes(data: bytes) -> str:
    return base64.b64encode(zlib.compress(data, 1)).decode("ascii")


def decode_bytes(text: object, max_size: int) -> bytes:
    """Decode and decompress the output of `encode_bytes`.

    Raises `CodecError` if the text is invalid or expands to more than `max_size` bytes.
    """
    if not isinstance(text, str):
        raise CodecError("data: must be a string")
    unpacker = zlib.decompressobj()
    try:
        data = unpacker.decompress(base64.b64decode(text, validate=True), max_size + 1)
    except (binascii.Error, ValueError, zlib.error) as error:
        raise CodecError(f"data: cannot be decompressed: {error}") from error
    if len(data) > max_size or not unpacker.eof:
        raise CodecError(f"data: truncated, or larger than {max_size} bytes")
    return data
