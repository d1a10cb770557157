"""Scenarios against a build with sanitizers: a report of any process fails the scenario, also of one that was expected to end."""
import contextlib
import os
import pathlib
import re
import shutil
import subprocess
import tempfile
from unittest import mock

import harness

UNFIT_SCENARIOS = {
    "clock.wall_clock_steps": "libfaketime and tcmalloc cannot be loaded before the sanitizer's runtime",
    "doctor.doctor_sees_another_clock": "libfaketime cannot be loaded before the sanitizer's runtime",
}
# The search for leaks first stops every thread, and a thread that waits for a hanging mount cannot be stopped.
WITHOUT_LEAK_CHECK = {"outside.mount_hangs"}
REPORT = re.compile(r"(ERROR|FATAL|WARNING): \w+Sanitizer|runtime error:|Sanitizer: CHECK failed")


def of_build(build_dir):
    """The sanitizer that the programs were built with: "asan", "tsan" or None."""
    cache = build_dir / "CMakeCache.txt"
    setting = re.search(r"(?m)^WHITEWATER_SANITIZER:\w+=(\w+)", cache.read_text()) if cache.exists() else None
    return setting[1] if setting else None


def symbolized(report):
    def named(frame):
        return subprocess.run(["llvm-symbolizer-19", "--pretty-print", f"--obj={frame[1]}", frame[2]], capture_output=True, text=True).stdout.strip()
    return re.sub(r"(?m)(/\S+) (0x[0-9a-f]+)$", named, report) if shutil.which("llvm-symbolizer-19") else report


@contextlib.contextmanager
def watching(scenario, build_dir):
    """Scenarios give each process an environment of its own, so the sanitizers' options are added where all of them start."""
    if not (sanitizer := of_build(build_dir)):
        yield
        return
    if scenario in UNFIT_SCENARIOS:
        raise harness.Skip(f"not under a sanitizer: {UNFIT_SCENARIOS[scenario]}")
    with tempfile.TemporaryDirectory(prefix="whitewater-reports-") as folder:
        os.chmod(folder, 0o1777)  # some members run as another user
        options = {f"{kind}_OPTIONS": f"{os.environ.get(f'{kind}_OPTIONS', '')}:log_path={folder}/report" for kind in ("ASAN", "UBSAN", "TSAN")}
        if scenario in WITHOUT_LEAK_CHECK:
            options["ASAN_OPTIONS"] += ":detect_leaks=0"
        options["UBSAN_OPTIONS"] += ":print_stacktrace=1"
        options["TSAN_OPTIONS"] += f":suppressions={shutil.copy(harness.ROOT / 'test/tsan.supp', folder)}"
        # The symbolizer would stop a member for seconds, also for a report that is then suppressed.
        options["TSAN_OPTIONS"] += ":symbolize=0:stack_trace_format='    #%n %m %o'"

        class Watched(subprocess.Popen):
            def __init__(self, *arguments, env=None, **more):
                super().__init__(*arguments, env={**(os.environ if env is None else env), **options}, **more)

        try:
            with mock.patch("subprocess.Popen", Watched), mock.patch("harness.SANITIZER", sanitizer):
                yield
        finally:
            reports = list(filter(REPORT.search, (path.read_text(errors="replace") for path in sorted(pathlib.Path(folder).glob("report*")))))
            if reports:
                raise harness.Failure(f"a sanitizer has reported in {len(reports)} processes; the first:\n{symbolized(reports[0][:20_000])[:30_000]}")
