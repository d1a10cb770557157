"""Volume snapshots of a release become a release in another namespace, while the first one runs. Here the snapshots are copies of
the volumes' folders on the nodes, as the provisioner of kind clusters has them, with the processes stopped for one moment."""
import contextlib
import subprocess

from kube import Skip, check, run, wait_for

# To every process that is a member.
SIGNAL = '''for p in /proc/[0-9]*; do
  if tr "\\0" " " <$p/cmdline 2>/dev/null | grep -q "^[^ ]*whitewater[^ ]* serve"; then kill -{signal} ${{p#/proc/}}; fi
done'''


def on_node(node, *command, seconds=60):
    return run(["docker", "exec", node, *command], seconds).stdout


@contextlib.contextmanager
def frozen(nodes):
    try:
        for node in nodes:
            on_node(node, "sh", "-c", SIGNAL.format(signal="STOP"))
        yield
    finally:
        for node in nodes:
            on_node(node, "sh", "-c", SIGNAL.format(signal="CONT"))


def place_of(kube, claim):
    """Node and folder of a claim's volume."""
    volume = kube.json("get", "pv", kube.json("get", "pvc", claim)["spec"]["volumeName"])["spec"]
    path = (volume.get("hostPath") or volume.get("local") or {}).get("path")
    terms = volume.get("nodeAffinity", {}).get("required", {}).get("nodeSelectorTerms", [])
    if not path or not terms:
        raise Skip("the volumes of this cluster are not folders of its nodes")
    return terms[0]["matchExpressions"][0]["values"][0], path


def copy_folder(source, target):
    """Across nodes; what the target held is gone."""
    (node, path), (to_node, to_path) = source, target
    on_node(to_node, "sh", "-c", f'rm -rf "{to_path}"/* && mkdir -p "{to_path}"')
    with subprocess.Popen(["docker", "exec", node, "tar", "-C", path, "-cf", "-", "."], stdout=subprocess.PIPE) as pack:
        unpacked = subprocess.run(["docker", "exec", "-i", to_node, "tar", "-C", to_path, "-xf", "-"], stdin=pack.stdout, timeout=120)
        check(pack.wait(10) == 0 and unpacked.returncode == 0, f"the copy of {path} failed")


def copy_volumes(original, copy, claims):
    """The claims have the same names in both namespaces."""
    places = [(place_of(original, claim), place_of(copy, claim)) for claim in claims]
    with frozen(sorted({source[0] for source, _ in places})):
        for source, target in places:
            copy_folder(source, target)


def wait_for_refusal(copy, pod):
    """The member waits and names the ways out."""
    def says_so():
        return "--copy-as" in "\n".join(copy.logs(pod))
    wait_for(f"{pod} says that its data belongs elsewhere", says_so, 90)
