"""Tests that run complete legacy PyMW programs from the command line, with all legacy options."""

from __future__ import annotations

import subprocess
import sys
import textwrap
from pathlib import Path

import pytest

from pymw_bridge.boinc.functions.image import recipe
from pymw_bridge.interpreter.images import ImageStore
from tests.pymw_bridge.boinc.scripted_hosts import HostLoop, ScriptedProject
from tests.timeouts import LONG_TIMEOUT

ROOT = Path(__file__).resolve().parents[3]

PREAMBLE = f"""
    from optparse import OptionParser
    import sys
    sys.path.insert(0, {str(ROOT)!r})
    import pymw_bridge.compat as pymw
"""

# This program takes its interface from -i and modifies its parsed options.
PRIMES = """
    def is_prime(number):
        return number > 1 and all(number % i for i in range(2, int(math.sqrt(number)) + 1))

    def find_primes(begin, end):
        return [number for number in range(begin, end) if is_prime(number)]

    parser = OptionParser(usage="usage: %prog [options]")
    parser.add_option("-r", "--range", dest="range", default="50", help="up to", metavar="N")
    options, args = pymw.interfaces.parse_options(parser, sys.argv[1:])
    options.range = int(options.range)

    interface = pymw.interfaces.get_interface(options)
    if options.interface == "boinc":
        interface.set_boinc_args(target_nresults=2, min_quorum=1, max_nbytes=65536)
    master = pymw.PyMW_Master(interface=interface)
    tasks = [master.submit_task(find_primes, input_data=(begin, begin + 10), modules=("math",),
                                dep_funcs=(is_prime,))
             for begin in range(0, options.range, 10)]
    primes = []
    while tasks:
        task, found = master.get_result(tasks)
        tasks.remove(task)
        primes += found
    print(options.n_workers, options.g_loc, options.custom_app_dir, options.custom_app_args)
    print(len(primes), max(primes))
"""

# This program constructs its interface itself.
LETTERS = """
    def count_letters(name):
        with open(name) as text:
            return len(text.read())

    options, args = pymw.interfaces.parse_options(OptionParser(), sys.argv[1:])
    if options.interface == "boinc":
        interface = pymw.interfaces.boinc.BOINCInterface(
            project_home=options.p_home, custom_app_dir=options.custom_app_dir,
            custom_args=[options.custom_app_args], task_path="tasks")
    elif options.interface == "multicore":
        interface = pymw.interfaces.multicore.MulticoreInterface(num_workers=options.n_workers)
    elif options.interface == "grid_simulator":
        interface = pymw.interfaces.grid_simulator.GridSimulatorInterface(trace_files=[])
    else:
        interface = pymw.interfaces.generic.GenericInterface(options.n_workers, sys.executable)
    master = pymw.PyMW_Master(interface)
    task = master.submit_task(count_letters, ("letters.txt",), data_files=("letters.txt",))
    print(master.get_result(task)[1], master.get_progress(task))
    print(sorted(master.get_status()["tasks"]) == [task])
"""

LOCAL = ["generic", "multicore", "inline", "grid_simulator"]
WITHOUT_EFFECT = ["-g", "-c", "-a"]


@pytest.fixture
def run(tmp_path):
    """Provide `run(source, *args)`, which runs a legacy program.

    The function returns the lines of stdout and the options that were reported to have no effect.
    """
    (tmp_path / "letters.txt").write_text("some letters")

    def start(text, *args):
        program = tmp_path / "program.py"
        program.write_text(textwrap.dedent(PREAMBLE) + textwrap.dedent(text))
        done = subprocess.run(
            [sys.executable, program.name, *args, "-g", "ganga", "-c", "apps", "-a", "fast"],
            capture_output=True,
            text=True,
            timeout=LONG_TIMEOUT,
            cwd=tmp_path,
        )
        assert done.returncode == 0, done.stderr
        warnings = [line.removeprefix("program.py: ") for line in done.stderr.splitlines()]
        assert all(" has no effect: " in line for line in warnings), done.stderr
        return done.stdout.splitlines(), [
            line.partition(" has no effect: ")[0] for line in warnings
        ]

    return start


@pytest.fixture
def volunteers(tmp_path):
    """Yield the folder of a BOINC project with two fake hosts and a dummy runtime image."""
    project = ScriptedProject(tmp_path / "project")
    ImageStore(project.folder / "images").add(b"no image", recipe().key)
    with HostLoop([project.host("ann"), project.host("bob")], lambda: None):
        yield str(project.folder)
    project.close()


@pytest.mark.parametrize("interface", LOCAL)
def test_a_program_runs_on_the_interface_given_on_the_command_line(run, interface):
    output, without_effect = run(PRIMES, "-i", interface, "-n", "2", "-r", "100")
    assert output == ["2 ganga apps fast", "25 97"]
    assert without_effect == WITHOUT_EFFECT


def test_a_program_runs_on_boinc(run, volunteers):
    output, without_effect = run(PRIMES, "-i", "boinc", "-p", volunteers)
    assert output == ["4 ganga apps fast", "15 47"]
    assert without_effect == [*WITHOUT_EFFECT, "max_nbytes", "setting the number of hosts per task"]


@pytest.mark.parametrize("interface", ["generic", "multicore", "grid_simulator"])
def test_a_program_constructs_a_local_interface_itself(run, interface):
    output, without_effect = run(LETTERS, "-i", interface, "-n", "2", "-p", "project")
    assert output == ["12 [1.0]", "True"]
    assert without_effect == ["-p", *WITHOUT_EFFECT]


def test_a_program_constructs_the_boinc_interface_itself(run, volunteers):
    """Each option without effect is reported only once."""
    assert run(LETTERS, "-i", "boinc", "-p", volunteers) == (["12 [1.0]", "True"], WITHOUT_EFFECT)


SIMULATION = """
    import random

    def work(worker):
        return 3600 / worker.speed

    def speed():
        return random.choice([1, 2])

    def availability():
        return [(3600, 1.0), (3600, 0.0)]

    def fastest(task_list, worker_list):
        return task_list[0], max(worker_list, key=lambda worker: worker.speed)

    random.seed(1)
    parser = OptionParser()
    parser.add_option("-t", "--tasks", dest="n_tasks", default="10")
    options, args = pymw.interfaces.parse_options(parser, sys.argv[1:])
    interface = pymw.interfaces.get_interface(options)
    interface.generate_workers(options.n_workers, speed, availability)
    master = pymw.PyMW_Master(interface=interface, scheduler_func=fastest)
    tasks = [master.submit_task(work) for _ in range(int(options.n_tasks))]
    seconds = [master.get_result(task)[1] for task in tasks]
    status = master.get_status()
    print(set(seconds) <= {1800, 3600}, len(seconds))
    print(status["cpu"]["mean"] == sum(seconds) / len(seconds), sorted(status["wall"]))
"""


def test_a_program_simulates_a_grid(run):
    output, _ = run(SIMULATION, "-i", "grid_simulator", "-n", "5", "-t", "20")
    assert output == ["True 20", "True ['mean', 'median', 'stddev']"]
