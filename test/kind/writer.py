"""A pod that writes through the client service all the time, one key after the other, and says what failed."""
import contextlib
import time

from docker_images import PRODUCT
from kube import check, say, wait_for

NAME = "writer"
LOOP = """i=0
while true; do
  i=$((i + 1))
  if said=$(whitewater put "{prefix}$i" "$i" --endpoints {service}:{port} --timeout 7s {options} 2>&1); then
    echo "written $i"
  else
    echo "failed $i: $said"
  fi
  sleep {pause_seconds}
done"""


class Writer:
    def __init__(self, chart):
        self.chart = chart
        self.prefix = f"tick/{time.time_ns()}/"  # keys of an earlier writer must not make up for lost ones

    def lines(self, word):
        return [line for line in self.chart.kubectl("logs", NAME).stdout.splitlines() if line.startswith(word)]

    def check_nothing_failed(self, during):
        failed, written = self.lines("failed"), len(self.lines("written"))
        check(not failed, f"{during}: {len(failed)} of {written + len(failed)} writes failed: {failed[:3]}")
        say(f"  {during}: {written} writes, none failed")

    def check_goes_on(self, seconds=20):
        """There are new writes."""
        before = len(self.lines("written"))
        wait_for("writes go on", lambda: len(self.lines("written")) > before + 5, seconds)

    def check_nothing_lost(self):
        """Key by key: a write that failed may be there all the same, and must not make up for a lost one."""
        written = [self.prefix + line.split()[1] for line in self.lines("written")]
        stored = set(self.chart.exec(0, "get", "--prefix", self.prefix, "--keys-only").stdout.split())
        lost = [key for key in written if key not in stored]
        check(not lost, f"{len(lost)} of {len(written)} acknowledged writes are lost: {lost[:3]}")


@contextlib.contextmanager
def writing(chart, service, options="", pause_seconds=0, port=8090):
    """`options` of `whitewater put` may name the keys of the Secret NAME, as files in /files."""
    chart.kubectl("delete", "pod", NAME, "--ignore-not-found", seconds=60)
    writer = Writer(chart)
    loop = LOOP.format(service=service, port=port, prefix=writer.prefix, options=options, pause_seconds=pause_seconds)
    chart.kube.start_pod(NAME, PRODUCT, ["sh", "-c", loop], volume={"secret": {"secretName": NAME, "optional": True}})
    try:
        wait_for("the first write", lambda: writer.lines("written"), 60)
        time.sleep(1)
        yield writer
        writer.check_nothing_lost()
    finally:
        chart.kubectl("delete", "pod", NAME, "--ignore-not-found", seconds=60)
