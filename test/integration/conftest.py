"""Lets pytest run the scenarios: it gives each its Context, its time limit and its marker, and applies the rule on skips."""
import os
import pathlib
import shutil
import signal
import tempfile

import pytest

import admission
import harness
import linearizability
import scenario
import skips
import under_profile
from progress import Progress

FOLDER = "WHITEWATER_INTEGRATION_FOLDER"  # tells the workers the folder of the run


def pytest_addoption(parser):
    group = parser.getgroup("whitewater")
    group.addoption("--build-dir", type=pathlib.Path, default=harness.ROOT / "build/release", help="whose executables the scenarios run")
    group.addoption("--only", action="append", default=[], metavar="PART", help="part of a scenario's name; repeatable")
    group.addoption("--network-threads", type=int, metavar="N", help="of every member (2 in half of the scenarios, by the commit)")
    group.addoption("--seccomp-profile", type=pathlib.Path, metavar="FILE", help="run every member under this profile (docker/seccomp)")


def program_of(config):
    return (config.getoption("build_dir") / "bin/whitewater").resolve()


def pytest_configure(config):
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # so that members are ended and folders removed
    linearizability.PROGRAM = program_of(config).parent / "ww_linearizability"
    config.option.maxschedchunk = 1  # from xdist 3.2 on, a worker then takes no more scenarios in advance than it must
    if hasattr(config, "workerinput") or config.option.collectonly or config.option.help:
        return
    for path in (program_of(config), linearizability.PROGRAM):
        if not path.exists():
            raise pytest.UsageError(f"{path} does not exist; ./dev test builds it")
    os.environ[FOLDER] = tempfile.mkdtemp(prefix="whitewater-integration-")
    config.pluginmanager.register(Progress(config, pathlib.Path(os.environ[FOLDER])))


def name_of(item):
    """None for a test of the tests."""
    return scenario.name_of(item.path.stem, item.name) if item.path.name.startswith("scenarios_") else None


@pytest.hookimpl(tryfirst=True)  # before -m reads the markers
def pytest_collection_modifyitems(config, items):
    first_tier, parts = scenario.first_tier(), config.getoption("only")
    for item in items:
        if name := name_of(item):
            item.user_properties.append(("scenario", name))
            item.extra_keyword_matches.add(name)
            if name in first_tier:
                item.add_marker(pytest.mark.first_tier)
        item.add_marker(pytest.mark.timeout(scenario.limit_seconds(item.obj, program_of(config).parent.parent), func_only=True))
    chosen = [item for item in items if not parts or any(part in (name_of(item) or "") for part in parts)]
    config.hook.pytest_deselected(items=[item for item in items if item not in chosen])
    items[:] = sorted(chosen, key=lambda item: name_of(item) not in scenario.LONGEST)


@pytest.fixture(scope="session")
def commit():
    return scenario.commit_number()


@pytest.fixture(scope="session")
def build_dir(pytestconfig):
    plain, profile = program_of(pytestconfig).parent.parent, pytestconfig.getoption("seccomp_profile")
    return under_profile.wrapped_build(pathlib.Path(os.environ[FOLDER], f"filtered-{os.getpid()}"), profile, plain) if profile else plain


@pytest.fixture
def context(request, build_dir, commit):
    name, config, folder = name_of(request.node), request.config, pathlib.Path(os.environ[FOLDER])
    threads = config.getoption("network_threads")
    (folder / name).mkdir()
    with admission.turn(folder, getattr(config, "workerinput", {}).get("workercount", 1)):
        yield scenario.Context(program_of(config), build_dir, folder / name, commit=commit,
                               network_threads=scenario.threads_for(name, commit) if threads is None else threads)


def pytest_pyfunc_call(pyfuncitem):
    name, context, cpu_before = name_of(pyfuncitem), pyfuncitem.funcargs["context"], sum(os.times()[:4])
    try:
        scenario.run(name, pyfuncitem.obj, context)
    except harness.Skip as reason:
        pytest.skip(str(reason))
    finally:
        pyfuncitem.user_properties += [("network_threads", context.network_threads), ("cpu_seconds", sum(os.times()[:4]) - cpu_before),
                                       ("figures", [(what, str(value)) for what, value in context.figures])]
    shutil.rmtree(context.folder, ignore_errors=True)  # together they would take over 10 GB
    return True


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item):
    report = (yield).get_result()
    if report.skipped and (problem := skips.problem_with(name_of(item) or item.nodeid, report.longrepr[2].removeprefix("Skipped: "))):
        report.outcome, report.longrepr = "failed", problem
