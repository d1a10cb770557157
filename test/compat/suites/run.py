#!/usr/bin/env python3
"""Runs tests that others wrote for etcd against Whitewater: etcd's tests/common and curl tests, and Kubernetes' storage and
integration tests. Their sources are copied from Go's module cache into build/compat, and some get a file of testdata.
test/compat/robustness, which imports etcd's traffic and model, is built in place. So is test/compat/deployments, which runs real
applications. An application or an integration test that fails is run again on the real etcd, as the control.

Every test function runs in a process of its own, so that one that hangs or crashes spoils no other. Results go to
build/compat/results.json after each test, and from there into docs/compatibility.md.

usage: test/compat/suites/run.py [--only REGEX] [--resume] [--jobs N] [--build-dir build/release]

--only runs the tests whose SUITE/NAME matches, and keeps the results of the others. --resume leaves out what has a result.
The page gets only suites whose tests all have a result. The exit code is 1 if a test has failed, except for a known fault of the test."""
import argparse
import collections
import concurrent.futures
import json
import os
import pathlib
import re
import shutil
import signal
import subprocess
import sys
import time

import report

ROOT = pathlib.Path(__file__).resolve().parent.parent.parent.parent
FOLDER = ROOT / "build/compat"
RESULTS = FOLDER / "results.json"
TESTDATA = pathlib.Path(__file__).resolve().parent / "testdata"
ETCDCTL = ROOT / ".deps/compat/etcdctl"
REAL_ETCD = ROOT / ".deps/compat/etcd"
NODE_MODULES = ROOT / ".deps/npm/node_modules"
TEST_SECONDS_MAX = 900
# etcd's tests all use the same ports.
OWN_NETWORK = ["unshare", "--net", "sh", "-c", 'ip link set lo up && exec "$@"', "-"]
# Kubernetes' integration tests dial addresses of services, and take any etcd that listens at 127.0.0.1:2379. So they always get a
# network of their own. An API server wants a default route there, which leads nowhere.
ROUTED_NETWORK = ["unshare", "--map-root-user", "--net", "sh", "-c",
                  "ip link set lo up && ip link add name near type veth peer name far && ip link set near up && ip link set far up && "
                  'ip address add 192.0.2.2/24 dev near && ip route add default via 192.0.2.1 && exec "$@"', "-"]
KUBERNETES = "v1.37.2"
STAGING = "v0" + KUBERNETES.removeprefix("v1")  # the same release of k8s.io/apiserver, k8s.io/api and the others

Suite = collections.namedtuple("Suite", "name module version package tags ours arguments names has_control network", defaults=[False, []])
Function = collections.namedtuple("Function", "program folder prefix name")


def pinned(module):
    """The version that test/compat/go.mod names."""
    found = re.search(rf"{re.escape(module)} (v\S+)", (ROOT / "test/compat/go.mod").read_text())
    return found.group(1)


SUITES = [
    Suite("etcd", "go.etcd.io/etcd/tests/v3", pinned("go.etcd.io/etcd/server/v3"), "common", "e2e",
          ("cluster_cases_test.go", "common/whitewater_cases_test.go"), ["-bin-dir", str(FOLDER / "bin")], "."),
    Suite("gateway", "go.etcd.io/etcd/tests/v3", pinned("go.etcd.io/etcd/server/v3"), "e2e", "e2e", None,
          ["-bin-dir", str(FOLDER / "bin")], "^TestCurl|CipherSuites"),
    Suite("kubernetes", "k8s.io/apiserver", STAGING, "pkg/storage/etcd3", "",
          ("test_server.go", "pkg/storage/etcd3/testserver/test_server.go"), [], "."),
    *(Suite(name, "k8s.io/kubernetes", KUBERNETES, f"test/integration/{package}", "", None, [], ".", has_control=True, network=ROUTED_NETWORK)
      for name, package in (("apiserver", "apiserver/..."), ("storage_paths", "etcd"), ("garbage_collector", "garbagecollector"))),
    Suite("robustness", None, pinned("go.etcd.io/etcd/tests/v3"), "robustness", "", None, [], "."),
    Suite("applications", None, pinned("go.etcd.io/etcd/client/v3"), "deployments", "", None, [], ".", has_control=True),
]


def go(*arguments, folder=ROOT):
    done = subprocess.run(["go", *arguments], cwd=folder, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True,
                          env={**os.environ, "GOFLAGS": "-mod=mod", "GOTOOLCHAIN": "local", "GOWORK": "off"})
    if done.returncode != 0:
        sys.exit(f"compat: go {' '.join(arguments)} failed:\n{done.stderr[-3000:]}")
    return done.stdout


def download(module, version):
    return json.loads(go("mod", "download", "-json", f"{module}@{version}", folder="/"))["Dir"]


def copy_module(suite):
    """A copy of the module with our file in it."""
    copy = FOLDER / f"{suite.module.replace('/', '-')}-{suite.version}"
    if not copy.exists():
        print(f"Fetching {suite.module} {suite.version}", flush=True)
        part = copy.with_suffix(".part")
        shutil.rmtree(part, ignore_errors=True)
        shutil.copytree(download(suite.module, suite.version), part, copy_function=shutil.copyfile)
        for folder, _, _ in os.walk(part):
            os.chmod(folder, 0o755)
        # The modules of one repository name each other by its folders, which are not here. Their releases are published, but
        # Kubernetes' own go.mod asks for none.
        siblings = [entry["Old"]["Path"] for entry in json.loads(go("mod", "edit", "-json", folder=part))["Replace"] or []]
        edits = [f"-replace={path}={path}@{STAGING}" if suite.version == KUBERNETES else f"-dropreplace={path}" for path in siblings]
        go("mod", "edit", "-toolchain=none", *edits, folder=part)
        if suite.version == KUBERNETES:  # the test of the storage paths reads its testdata
            (part / "staging/src/k8s.io").mkdir(parents=True)
            (part / "staging/src/k8s.io/api").symlink_to(download("k8s.io/api", STAGING))
        part.rename(copy)
    if suite.ours:
        shutil.copyfile(TESTDATA / suite.ours[0], copy / suite.ours[1])
    return copy


def prepare(suite):
    """The suite's test functions, by their names. One of a folder below the suite's has that folder's name and a dot before its own."""
    copy = copy_module(suite) if suite.module else ROOT / "test/compat"
    print(f"Building the tests of {suite.module or 'test/compat'}/{suite.package} {suite.version} (some minutes the first time)", flush=True)
    programs, packages = FOLDER / "programs" / suite.name, ["-tags", suite.tags, f"./{suite.package}"]
    go("test", "-c", "-vet=off", "-ldflags=-w", "-o", f"{programs}/", *packages, folder=copy)
    functions = {}
    for folder in map(pathlib.Path, go("list", "-f", "{{if or .TestGoFiles .XTestGoFiles}}{{.Dir}}{{end}}", *packages, folder=copy).splitlines()):
        program = programs / f"{folder.name}.test"
        prefix = "" if folder == copy / suite.package.removesuffix("/...") else f"{folder.name}."
        listed = subprocess.run([*suite.network, program, *suite.arguments, "-test.list", suite.names], cwd=folder, env=environment(REAL_ETCD),
                                stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True, check=True)
        functions |= {prefix + name: Function(program, folder, prefix, name) for name in listed.stdout.split() if name.startswith("Test")}
    return functions


def environment(etcd):
    return {**os.environ, "WHITEWATER_ETCD": str(etcd), "PATH": f"{etcd.parent}:{os.environ['PATH']}", "RESULTS_DIR": str(FOLDER / "logs"),
            "REAL_ETCD": str(REAL_ETCD), "NODE_PATH": str(NODE_MODULES)}


def log_of(suite, function, suffix="log"):
    return FOLDER / "logs" / f"{suite.name}.{function.prefix}{function.name}.{suffix}"


def run_test(suite, function, etcd, launcher):
    """What became of the function and of each of its subtests, with the server `etcd`."""
    started = time.monotonic()
    process = subprocess.Popen([*launcher, function.program, *suite.arguments, "-test.run", f"^{function.name}$", "-test.v=test2json"],
                               cwd=function.folder, env=environment(etcd), text=True, errors="replace",
                               stdout=subprocess.PIPE, stderr=subprocess.STDOUT, start_new_session=True)
    try:
        output, _ = process.communicate(timeout=TEST_SECONDS_MAX)
    except subprocess.TimeoutExpired:
        os.killpg(process.pid, signal.SIGKILL)
        output = process.communicate()[0] + f"\n{report.NO_END} {TEST_SECONDS_MAX} s\n"
    (FOLDER / "logs").mkdir(exist_ok=True)
    log_of(suite, function, "control.log" if etcd == REAL_ETCD else "log").write_text(output.replace("\x16", ""))
    events = subprocess.run(["go", "tool", "test2json"], input=output, stdout=subprocess.PIPE, text=True, check=True).stdout
    tests = report.outcomes(function.name, map(json.loads, events.splitlines()))
    return {"seconds": round(time.monotonic() - started, 1), "tests": {function.prefix + test: found for test, found in tests.items()}}


def run_with_control(suite, function, etcd, launcher):
    """As run_test. The reason of a failure also says what became of the same test on the real etcd."""
    result = run_test(suite, function, etcd, launcher)
    failed = report.failures_of(result)
    if failed and suite.has_control:
        control = run_test(suite, function, REAL_ETCD, launcher)["tests"]
        for test, found in failed.items():
            found["reason"] += f" (on etcd: {control.get(test, {}).get('outcome', 'no result')})"
            print(f"{suite.name}/{test}: {found['reason']}", flush=True)
    return result


def run_again_alone(suite, function, etcd, launcher, crowded):
    """Kubernetes' integration tests have deadlines and races of their own, which a crowded machine brings out. The first failure stays
    in the result, and its output beside the second run's."""
    log_of(suite, function).rename(log_of(suite, function, "crowded.log"))
    return {**run_with_control(suite, function, etcd, launcher), "failed_in_crowd": report.failures_of(crowded)}


def note(results, suite, name, result):
    counts = collections.Counter(test["outcome"] for test in result["tests"].values())
    print(f"{suite.name}/{name}: {', '.join(f'{count} {outcome}' for outcome, count in sorted(counts.items()))} in {result['seconds']} s", flush=True)
    results[suite.name]["functions"][name] = result
    part = RESULTS.with_suffix(".part")
    part.write_text(json.dumps(results, indent=1, sort_keys=True) + "\n")
    part.rename(RESULTS)


def check_program(etcd):
    """Another server's results would be worthless. The server that the Kubernetes tests start is asked as well."""
    version = subprocess.run([etcd, "--version"], stdout=subprocess.PIPE, text=True, check=True).stdout
    if "Whitewater" not in version:
        sys.exit(f"compat: {etcd} is not Whitewater's: {version}")


def tested_commit():
    """HEAD, and whether the product or these tests differ from it."""
    def git(*arguments):
        return subprocess.run(["git", *arguments], cwd=ROOT, stdout=subprocess.PIPE, text=True, check=True).stdout.strip()
    return git("rev-parse", "--short=8", "HEAD") + (" with changes" if git("status", "--porcelain", "src", "test/compat") else "")


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--only", metavar="REGEX", default="", help="such as etcd/TestWatch or kubernetes/")
    parser.add_argument("--resume", action="store_true")
    parser.add_argument("--jobs", type=int, default=1, help="tests at the same time, each in a network namespace; needs root")
    parser.add_argument("--build-dir", type=pathlib.Path, default=ROOT / "build/release")
    options = parser.parse_args()
    etcd = options.build_dir.resolve() / "compat/etcd"
    check_program(etcd)
    commit = tested_commit()
    (FOLDER / "bin").mkdir(parents=True, exist_ok=True)
    for program in (etcd, ETCDCTL):
        link = FOLDER / "bin" / program.name
        link.unlink(missing_ok=True)
        link.symlink_to(program)
    keeps = options.only or options.resume
    results = json.loads(RESULTS.read_text()) if keeps and RESULTS.exists() else {}
    pool = concurrent.futures.ThreadPoolExecutor(options.jobs)
    signal.signal(signal.SIGINT, lambda *_: pool.shutdown(wait=False, cancel_futures=True) or sys.exit(130))
    for suite in SUITES:
        if options.only and not re.match(options.only.partition("/")[0] or ".", suite.name):
            continue
        functions = prepare(suite)
        of_suite = results.setdefault(suite.name, {"version": suite.version, "functions": {}})["functions"]
        results[suite.name]["listed"] = list(functions)
        names = [name for name in functions if re.search(options.only, f"{suite.name}/{name}") and not (options.resume and name in of_suite)]
        launcher = suite.network or (OWN_NETWORK if options.jobs > 1 else [])
        running = {pool.submit(run_with_control, suite, functions[name], etcd, launcher): name for name in names}
        for done in concurrent.futures.as_completed(running):
            note(results, suite, running[done], {**done.result(), "commit": commit})
        for name in names if options.jobs > 1 and suite.version == KUBERNETES else ():
            if report.failures_of(of_suite[name]):
                note(results, suite, name, {**run_again_alone(suite, functions[name], etcd, launcher, of_suite[name]), "commit": commit})
    report.write(results, ROOT / "docs/compatibility.md")
    if failed := report.unexplained_failures(results):
        sys.exit("\n".join([*failed, f"compat: {len(failed)} failed; their output is in {(FOLDER / 'logs').relative_to(ROOT)}"]))


if __name__ == "__main__":
    main()
