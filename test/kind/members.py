"""The members in the pods of one StatefulSet, seen through etcd's HTTP/JSON API. They may be the chart's, an example manifest's or etcd's."""
import base64
import contextlib
import dataclasses
import random
import threading
import time

from kube import Failure, check, say, unix_seconds, wait_for


@dataclasses.dataclass(frozen=True)
class Sample:
    """The membership at one moment. Each list holds names of pods, except `clusters`, which holds ids. A member that no pod answers
    for has a "?" after its name: the pod of that name may hold its successor."""
    pods: list
    ready: list
    clusters: list
    voters: list
    learners: list
    following: list  # they answer, belong to a cluster and know its leader
    leader: str | None

    def is_whole(self, count):
        return len(self.pods) == count and self.pods == self.ready == self.voters == self.following and len(self.clusters) == 1 and bool(self.leader)

    def has_quorum(self):
        return len(set(self.voters) & set(self.following)) > len(self.voters) // 2

    def __str__(self):
        def ordinals(names):
            return " ".join(name.rpartition("-")[2] for name in names)
        parts = {"pods": self.pods, "voters": self.voters, "learners": self.learners, "leader": [self.leader] if self.leader else [],
                 "not ready": sorted(set(self.pods) - set(self.ready)), "without a leader": sorted(set(self.pods) - set(self.following)),
                 "CLUSTERS": self.clusters if len(self.clusters) > 1 else []}
        return ", ".join(f"{what} {ordinals(names)}" for what, names in parts.items() if names) or "no pods"


def sample_of(pods, statuses, listed):
    """`statuses`: of the pods that are in a cluster, by name. `listed`: one pod's list of members."""
    pod_of = {status["header"].get("member_id"): name for name, status in statuses.items()}

    def names(are_learners):
        return sorted(pod_of.get(one["ID"], f"{one.get('name', '')}?") for one in listed if bool(one.get("isLearner")) == are_learners)
    following = sorted(name for name, status in statuses.items() if status.get("leader", "0") != "0")
    return Sample(pods=sorted(pods), ready=sorted(name for name, pod in pods.items() if is_ready(pod)),
                  clusters=sorted({status["header"]["cluster_id"] for status in statuses.values()}),
                  voters=names(False), learners=names(True), following=following,
                  leader=next((name for name in following if pod_of.get(statuses[name]["leader"]) == name), None))


def is_ready(pod):
    return not pod["metadata"].get("deletionTimestamp") and \
        any(one["type"] == "Ready" and one["status"] == "True" for one in pod["status"].get("conditions", []))


def started_at(pod):
    """When the pod's container began to run, in whole Unix seconds; None if it does not run."""
    running = pod["status"].get("containerStatuses", [{}])[0].get("state", {}).get("running")
    return unix_seconds(running["startedAt"]) if running else None


def b64(text):
    return base64.b64encode(text.encode()).decode()


class Members:
    port = 2379
    may_keep_learners = False

    def __init__(self, kube, statefulset):
        """The selector of `kube` must name the pods of the StatefulSet."""
        self.kube, self.statefulset, self.kubectl = kube, statefulset, kube.kubectl

    def uids(self):
        return {name: pod["metadata"]["uid"] for name, pod in self.kube.pods().items()}

    def restarts(self):
        """How often each member's container was started anew, by name."""
        return {name: pod["status"]["containerStatuses"][0]["restartCount"] for name, pod in self.kube.pods().items()}

    def check_no_restarts(self):
        restarts = self.restarts()
        check(not any(restarts.values()), f"containers were restarted: {restarts}")

    def scale(self, count):
        self.kubectl("scale", f"statefulset/{self.statefulset}", f"--replicas={count}")

    def wait_pods(self, count):
        wait_for(f"there are {count} pods", lambda: len(self.kube.pods()) == count, 90)

    def wait_rollout(self, seconds=200):
        self.kubectl("rollout", "status", f"statefulset/{self.statefulset}", f"--timeout={seconds}s", seconds=seconds + 10)

    def ask(self, pod, path, message=None):
        """The member's answer; None if it is silent or refuses."""
        with contextlib.suppress(Failure):
            return self.kube.ask(f"pods/{pod}:{self.port}/proxy{path}", message, seconds=2)

    def put(self, pod, key, value, seconds=2):
        """Status and body of the member's answer. The status is None if it is silent."""
        try:
            return self.kube.request(f"pods/{pod}:{self.port}/proxy/v3/kv/put", {"key": b64(key), "value": b64(value)}, seconds)
        except Failure as failure:
            return None, str(failure)

    def wait_write(self, seconds=120):
        """Puts to every pod in turn until one acknowledges. Returns the Unix time of that."""
        wait_for("a write is acknowledged", lambda: any(self.put(name, "first", "write")[0] == 200 for name in self.kube.pods()), seconds, 0.02)
        return time.time()

    def sample(self):
        pods = self.kube.pods()
        statuses = {name: self.ask(name, "/v3/maintenance/status", {}) for name in pods}
        statuses = {name: status for name, status in statuses.items() if status and status.get("header", {}).get("cluster_id", "0") != "0"}
        # In random order, so that no single pod's view is the only one that is seen.
        lists = (self.ask(name, "/v3/cluster/member/list", {}) for name in random.sample(sorted(statuses), len(statuses)))
        return sample_of(pods, statuses, next((one["members"] for one in lists if one and one.get("members")), []))

    def leader(self):
        return wait_for(f"{self.statefulset} has a leader", lambda: self.sample().leader, 30, 0.2)

    def follower(self):
        return max(set(self.kube.pods()) - {self.leader()})

    def wait_whole(self, count=3, seconds=180):
        """Waits until there are so many pods, all of them ready voters of one cluster that has no other voter."""
        def probe():
            sample = self.sample()
            check(sample.is_whole(count) and (self.may_keep_learners or not sample.learners), str(sample))
            return sample
        return wait_for(f"{self.statefulset} has {count} ready voters", probe, seconds)

    @contextlib.contextmanager
    def watched(self):
        """Prints each change of the membership during the block. Yields a list, which collects the samples that lack a quorum."""
        without_quorum, is_over = [], threading.Event()

        def watch():
            last = None
            while not is_over.wait(0.3):
                with contextlib.suppress(Failure):  # the API server may be away
                    sample = self.sample()
                    if not sample.has_quorum():
                        sample = self.sample()  # one lost answer is not a lost quorum
                    if not sample.has_quorum():
                        without_quorum.append(sample)
                    if sample != last:
                        say(f"        {sample}")
                    last = sample
        thread = threading.Thread(target=watch, daemon=True)
        thread.start()
        try:
            yield without_quorum
        finally:
            is_over.set()
            thread.join(60)
