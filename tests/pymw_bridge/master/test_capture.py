"""Tests for the output that a worker's watchdog thread copies while a task ends."""

import os
from threading import Event, Thread

from pymw_bridge.child.ring_buffer import HEADER_SIZE, RingBuffer
from pymw_bridge.child.streams import Capture
from tests.timeouts import LONG_TIMEOUT


def test_the_end_of_a_task_waits_for_output_that_another_thread_has_read():
    has_read, has_ended = Event(), Event()

    class DelayedBuffer(RingBuffer):
        def write(self, data):
            has_read.set()
            has_ended.wait(0.2)  # times out, unless the task ends without this output
            super().write(data)

    (out, out_writer), (err, err_writer) = os.pipe(), os.pipe()
    os.write(out_writer, b"the end")
    os.close(out_writer)
    os.close(err_writer)
    buffers = (DelayedBuffer(bytearray(HEADER_SIZE + 16), 0, 16) for _ in range(2))
    capture = Capture(*buffers, (out, err))
    watchdog = Thread(target=capture.drain, args=(out,))
    watchdog.start()
    assert has_read.wait(LONG_TIMEOUT)
    output = capture.end()
    has_ended.set()
    watchdog.join()
    os.close(out)
    os.close(err)
    assert output == ("the end", "")
