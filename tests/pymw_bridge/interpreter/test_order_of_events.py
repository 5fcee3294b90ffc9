"""Tests that timers, alarms, threads and timeouts fire in a guest in the same order as natively.

Each program runs in a guest, which has a single stack and a virtual clock, and in a standard Python
with real threads and a real clock. A busy machine can reorder real events, so the standard Python
run is retried.
"""

from __future__ import annotations

import subprocess
import sys
from textwrap import dedent

import pytest

from .guests import format_run, run_in_guest

HEAD = """
import os, queue, signal, sys, threading, time
from concurrent.futures import ThreadPoolExecutor, as_completed, wait

def compute(seconds):
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        pass

def search():
    global depth
    depth = 0
    while True:
        depth += 1

def leave():  # without waiting for threads that never end
    sys.stdout.flush()
    os._exit(0)

class Late(Exception):
    pass

def late(number, frame):
    raise Late
"""
PROGRAMS = {
    "a cancelled timer never fires": """
        late = threading.Event()
        watchdog = threading.Timer(0.3, late.set)
        watchdog.start()
        print(watchdog.is_alive(), late.is_set())
        watchdog.cancel()
        time.sleep(0.4)
        print(watchdog.is_alive(), late.is_set())
    """,
    "a timer fires while the agent computes": """
        flags = []
        threading.Timer(0.1, flags.append, ("rang",)).start()
        rounds = 0
        while not flags:
            rounds += 1
        print(flags, rounds > 100)
    """,
    "timers fire in deadline order": """
        for tenths in (3, 1, 2):
            threading.Timer(tenths / 5, print, (tenths,)).start()
        compute(0.3)
        print("computed")
        time.sleep(0.5)
        print("slept")
    """,
    "a timer starts the next one": """
        def ring(left):
            print(left)
            if left:
                threading.Timer(0.1, ring, (left - 1,)).start()
        ring(3)
        time.sleep(0.5)
        print("end")
    """,
    "an exception in a timer does not stop other timers": """
        threading.Timer(0.1, lambda: 1 / 0).start()
        threading.Timer(0.2, print, ("next",)).start()
        time.sleep(0.4)
        print("end")
    """,
    "timers with negative, NaN and huge intervals": """
        for seconds in (-1, float("nan"), 1e300):
            threading.Timer(seconds, print, (seconds,)).start()
            time.sleep(0.1)
        print("end")
        leave()
    """,
    "a repeating Timer subclass": """
        class Ticks(threading.Timer):
            def run(self):
                while not self.finished.wait(self.interval):
                    self.function()
        ticks = Ticks(0.2, lambda: print("tick"))
        ticks.start()
        compute(0.3)
        print("computed")
        time.sleep(0.2)
        ticks.cancel()
        ticks.join()
        print(ticks.is_alive())
    """,
    "a sleeping thread acts as a watchdog": """
        class Watch(threading.Thread):
            late = False
            def run(self):
                time.sleep(0.2)
                self.late = True
        watch = Watch(daemon=True)
        watch.start()
        print(watch.late)
        compute(0.1)
        print(watch.late)
        compute(0.2)
        print(watch.late, watch.is_alive())
    """,
    "an alarm interrupts a search": """
        signal.signal(signal.SIGALRM, late)
        signal.setitimer(signal.ITIMER_REAL, 0.2)
        try:
            search()
        except Late:
            print("late", depth > 1_000)
        print(signal.getitimer(signal.ITIMER_REAL), signal.alarm(0))
    """,
    "a cancelled alarm never fires": """
        signal.signal(signal.SIGALRM, late)
        print(signal.alarm(1), signal.alarm(0))
        signal.setitimer(signal.ITIMER_REAL, 0.1)
        signal.setitimer(signal.ITIMER_REAL, 0)
        compute(0.2)
        print("end")
    """,
    "a signal handler sets a repeating alarm": """
        events = []
        def ring(number, frame):
            events.append((number == signal.SIGALRM, frame is not None))
            signal.signal(signal.SIGALRM, lambda number, frame: events.append("again"))
            signal.setitimer(signal.ITIMER_REAL, 0.2, 0.2)
        signal.signal(signal.SIGALRM, ring)
        signal.setitimer(signal.ITIMER_REAL, 0.1)
        compute(0.6)
        signal.setitimer(signal.ITIMER_REAL, 0)
        print(events)
    """,
    "an alarm interrupts Thread.join": """
        signal.signal(signal.SIGALRM, late)
        thread = threading.Thread(target=search, daemon=True)
        signal.setitimer(signal.ITIMER_REAL, 0.2)
        try:
            thread.start()
            thread.join()
        except Late:
            print("late", depth > 1_000)
    """,
    "a future with a timeout": """
        pool = ThreadPoolExecutor()
        future = pool.submit(search)
        try:
            print(future.result(timeout=0.3))
        except TimeoutError:
            print("too slow", depth > 1_000, future.done())
        print(pool.submit(pow, 2, 5).result(timeout=2))
        leave()
    """,
    "wait returns the finished futures on timeout": """
        pool = ThreadPoolExecutor(4)
        futures = [pool.submit(search), pool.submit(pow, 2, 3), pool.submit(pow, 2, 4)]
        done, left = wait(futures, timeout=0.5)
        print(sorted(future.result() for future in done), len(left))
        leave()
    """,
    "as_completed yields the finished futures, then times out": """
        pool = ThreadPoolExecutor(4)
        futures = [pool.submit(search), pool.submit(pow, 2, 3), pool.submit(pow, 2, 4)]
        try:
            for future in as_completed(futures, timeout=0.5):
                print(future.result() > 1)
        except TimeoutError:
            print("the rest is late")
        leave()
    """,
    "Thread.join with a timeout": """
        thread = threading.Thread(target=search, daemon=True)
        thread.start()
        thread.join(0.3)
        print(thread.is_alive(), depth > 1_000)
        quick = threading.Thread(target=print, args=("quick",))
        quick.start()
        quick.join(2)
        print(quick.is_alive())
    """,
    "a thread runs until a stop event is set": """
        def deepen():
            global best
            best = 0
            while not stop.is_set():
                best += 1
        stop = threading.Event()
        thread = threading.Thread(target=deepen)
        thread.start()
        time.sleep(0.3)
        stop.set()
        thread.join()
        print(best > 1_000, thread.is_alive())
    """,
    "waiting for an event": """
        event = threading.Event()
        print(event.wait(0.1))
        threading.Timer(0.1, event.set).start()
        print(event.wait(2), event.is_set())
        done = threading.Event()
        thread = threading.Thread(target=lambda: (compute(0.1), done.set()))
        thread.start()
        print(done.wait(2))
    """,
    "busy-waiting while a thread fills a dict": """
        table, ready = {}, []
        def fill():
            for number in range(100):
                table[number] = number * number
            ready.append(True)
        threading.Thread(target=fill).start()
        while not ready:
            pass
        print(len(table))
    """,
    "workers with queues": """
        jobs, answers = queue.Queue(), queue.Queue()
        def work():
            while True:
                job = jobs.get()
                answers.put(job * job)
                jobs.task_done()
        for _ in range(2):
            threading.Thread(target=work, daemon=True).start()
        for job in range(5):
            jobs.put(job)
        jobs.join()
        print(sorted(answers.get() for _ in range(5)))
        jobs.put(7)
        print(answers.get(timeout=2), answers.empty())
        try:
            answers.get(timeout=0.1)
        except queue.Empty:
            print("empty")
    """,
    "threads that wait for each other": """
        go, barrier = threading.Event(), threading.Barrier(3)
        def run(name):
            go.wait()
            barrier.wait()
            names.append(name)
        names = []
        threads = [threading.Thread(target=run, args=(name,)) for name in "ab"]
        for thread in threads:
            thread.start()
        print(names, [thread.is_alive() for thread in threads])
        go.set()
        barrier.wait()
        for thread in threads:
            thread.join()
        print(sorted(names))
    """,
    "a timer waits for a lock": """
        lock = threading.Lock()
        def ring():
            with lock:
                print("rang")
        with lock:
            threading.Timer(0.1, ring).start()
            compute(0.3)
            print("computed")
        time.sleep(0.1)
        print("end")
    """,
    "thread-local data, lock ownership and thread identity": """
        local, lock = threading.local(), threading.RLock()
        local.x = "agent"
        def look(result):
            result.append(hasattr(local, "x"))
            local.x = "thread"
            result.append(lock.acquire(blocking=False))
            result.append(threading.current_thread().name)
            result.append(threading.get_ident() == main)
        result, main = [], threading.get_ident()
        with lock:
            thread = threading.Thread(target=look, args=(result,), name="one")
            thread.start()
            thread.join()
        print(result, local.x, threading.active_count(), threading.current_thread().name)
    """,
}


def run_natively(program: str) -> str:
    done = subprocess.run(
        [sys.executable, "-c", program], stdin=subprocess.DEVNULL, capture_output=True, text=True
    )
    return done.stdout


@pytest.mark.parametrize("name", PROGRAMS)
def test_events_occur_in_the_same_order_as_in_standard_python(name):
    program = HEAD + dedent(PROGRAMS[name])
    ran = run_in_guest(program.replace("os._exit(0)", "return"))
    assert ran.fault is None, format_run(ran)
    assert ran.stdout in (run_natively(program) for _ in range(9))
