"""Tests for the shared command-line options and for looking up interfaces by name."""

from __future__ import annotations

import argparse
import importlib
import optparse
from types import SimpleNamespace

import pytest

import pymw_bridge
import pymw_bridge.compat as pymw
from pymw_bridge import InterfaceException, get_interface, parse_options
from pymw_bridge.interfaces.base import Interface
from pymw_bridge.options import INTERFACES


def test_each_name_gives_an_interface(interface_name):
    interface = get_interface(interface_name, workers=3)
    assert isinstance(interface, Interface)
    assert type(interface).__name__.lower().startswith(interface_name)


def test_the_tests_cover_all_interfaces():
    from tests.pymw_bridge.master.conftest import INTERFACES as tested

    assert sorted(tested) == sorted(INTERFACES)


def test_options_reach_the_interface(make_master):
    parsed = SimpleNamespace(interface="multicore", num_workers=3)
    assert get_interface(parsed).get_status()["num_total_workers"] == 3


def test_an_unknown_interface_lists_the_valid_names():
    with pytest.raises(InterfaceException, match="choose one of inline, generic"):
        get_interface("condor")


def test_an_unknown_option_lists_the_valid_options():
    with pytest.raises(InterfaceException, match="workers, python, nice"):
        get_interface("multicore", niceness=3)


@pytest.mark.parametrize("workers", [0, -1])
def test_a_pool_needs_a_worker(workers):
    with pytest.raises(InterfaceException, match="at least one worker"):
        get_interface("multicore", workers=workers)


def test_argparse_programs_get_their_options():
    parsed = parse_options(argparse.ArgumentParser(), ["-i", "inline", "-n", "4"])
    assert (parsed.interface, parsed.num_workers) == ("inline", 4)


def test_legacy_optparse_programs_get_their_options():
    parser = optparse.OptionParser()
    parser.add_option("-t", "--tasks", default="5")
    options, args = parse_options(parser, ["-i", "grid_simulator", "-n", "4", "-t", "9", "rest"])
    assert (options.num_workers, options.tasks, args) == (4, "9", ["rest"])
    assert type(get_interface(options)).__name__ == "SimulatorInterface"


LEGACY_PROGRAM_OPTIONS = {
    "monte_pi": ["-t"],
    "null_test": ["-t", "-s"],
    "prime_finder": ["-r", "-s"],
    "string_counter": [],
    "genetic_algorithm": [],
    "worker_sim": ["-n", "-i"],  # Options that the program already defines are kept.
}


@pytest.mark.parametrize("interface", ["inline", "multicore", "grid_simulator"])
def test_the_option_setup_of_legacy_programs_works(interface):
    """Each program adds its own options, then the shared options, and reads them by legacy name."""
    for name, words in LEGACY_PROGRAM_OPTIONS.items():
        parser = optparse.OptionParser(usage="usage: %prog [options]")
        for word in words:
            dest = {"-n": "n_workers", "-i": "interface"}.get(word, f"own{word[1]}")
            parser.add_option(word, dest=dest, default="3", metavar="N")
        options, rest = pymw.interfaces.parse_options(parser, ["-i", interface, "-n", "2"])
        assert (options.n_workers, options.num_workers, rest) == (2, 2, []), name
        with pymw.PyMW_Master(interface=pymw.interfaces.get_interface(options)) as master:
            tasks = [master.submit_task(abs, (-n,)) for n in range(int(options.n_workers))]
            assert sorted(master.get_result()[1] for _ in tasks) == [0, 1], name


@pytest.mark.parametrize("parser", [[], [optparse.OptionParser()]])
def test_options_have_their_legacy_names_and_defaults(parser, monkeypatch):
    monkeypatch.setattr("sys.argv", ["program", "a word"])
    options, rest = parse_options(*parser)
    assert (options.interface, options.n_workers, rest) == ("generic", 4, ["a word"])
    assert options.g_loc == options.p_home == options.custom_app_dir == ""
    assert options.custom_app_args == options.app_args == ""
    options.n_workers = 7  # Legacy programs modify their parsed options.
    assert options.num_workers == 7
    with pytest.raises(AttributeError, match="option 'nonsense'"):
        _ = options.nonsense


def test_an_option_of_the_program_keeps_its_default():
    parser = optparse.OptionParser()
    parser.add_option("-n", "--workers", dest="n_workers", default="3")
    assert parse_options(parser, [])[0].n_workers == 3


def test_options_without_effect_print_a_warning(capsys):
    parse_options(args=["-g", "ganga", "-c", "apps", "-a", "x", "-p", "project"])
    warnings = capsys.readouterr().err.splitlines()
    assert [line.partition(": ")[2].partition(" has no effect")[0] for line in warnings] == [
        "-p",
        "-g",
        "-c",
        "-a",
    ]


@pytest.mark.parametrize("kind", [argparse.ArgumentParser, optparse.OptionParser])
def test_the_p_option_selects_the_project(kind, tmp_path, capsys):
    for interface in ("boinc", "fallback"):
        parsed = parse_options(kind(), ["-i", interface, "-p", str(tmp_path)])
        options = parsed if kind is argparse.ArgumentParser else parsed[0]
        with pytest.raises(InterfaceException, match=str(tmp_path)):  # not a project folder
            get_interface(options)
    parsed = parse_options(kind(), ["-i", "official", "-p", "example.org"])
    with pytest.raises(InterfaceException, match=r"'example\.org' is not a valid project URL"):
        get_interface(
            parsed if kind is argparse.ArgumentParser else parsed[0], account_key="k" * 32
        )
    with pytest.raises(SystemExit):
        parse_options(kind(), ["-i", "boinc", "-p", "nowhere"])
    assert "'nowhere' does not exist" in capsys.readouterr().err


@pytest.mark.parametrize("interface", ["boinc", "fallback"])
@pytest.mark.parametrize("kind", [argparse.ArgumentParser, optparse.OptionParser])
def test_a_project_url_selects_the_official_interface(kind, interface, monkeypatch):
    monkeypatch.delenv("PYMW_OFFICIAL_KEY", raising=False)
    parsed = parse_options(kind(), ["-i", interface, "-p", "https://boinc.example.org/lab/"])
    options = parsed if kind is argparse.ArgumentParser else parsed[0]
    for get in (get_interface, pymw.get_interface):
        with pytest.raises(InterfaceException, match="needs an account key"):
            get(options)


def test_a_program_may_define_its_own_p_option():
    parser = argparse.ArgumentParser()
    parser.add_argument("-p", "--points", type=int)
    assert parse_options(parser, ["-p", "5"]).points == 5


@pytest.mark.parametrize(
    "words", [["-i", "condor"], ["-n", "0"], ["-n", "many"], ["-n", "100000"], ["--what"]]
)
@pytest.mark.parametrize("kind", [argparse.ArgumentParser, optparse.OptionParser])
def test_bad_options_end_with_status_2(words, kind, capsys):
    with pytest.raises(SystemExit) as caught:
        parse_options(kind(), words)
    assert caught.value.code == 2
    assert "Traceback" not in capsys.readouterr().err


def test_all_exported_names_are_sorted_and_exist():
    assert sorted(pymw_bridge.__all__) == pymw_bridge.__all__
    assert set(pymw_bridge.__all__) <= set(dir(pymw_bridge))
    for name in pymw_bridge.__all__:
        assert getattr(pymw_bridge, name).__name__ == name
    with pytest.raises(AttributeError, match="nothing"):
        _ = pymw_bridge.nothing


@pytest.mark.parametrize("module", ["compat", "errors", "codec", "journal", "task", "virtual"])
def test_every_name_that_a_module_exports_exists(module):
    loaded = importlib.import_module(f"pymw_bridge.{module}")
    for name in getattr(loaded, "__all__", []):
        assert hasattr(loaded, name)
