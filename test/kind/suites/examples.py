"""The example manifests as options of the discovery suite, their images, and their objects in the cluster."""
import dataclasses
import pathlib
import shutil
import tempfile

import docker_images
import loads
from docker_images import PRODUCT
from kube import Kube, check, run, say
from members import Members

MANIFESTS = pathlib.Path(__file__).resolve().parent.parent / "manifests"
NAMESPACE = "default"  # the manifests name it
HEADLESS = "whitewater-headless.default.svc.cluster.local"
OURS = "whitewater-kind-test"  # a ConfigMap whose presence says that the objects named whitewater are of these tests
OBJECTS = ("statefulset/whitewater", "service/whitewater-headless", "service/whitewater-service", "rolebinding/whitewater-pod-reader-binding",
           "role/whitewater-pod-reader", "serviceaccount/whitewater")
BUSYBOX, KUBECTL = "busybox:1.36", "bitnami/kubectl:latest"
STAND_IN = "org.whitewater.stand-in"  # a label of images
VOLUMES = "  volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]\n"


@dataclasses.dataclass(frozen=True)
class Option:
    title: str
    manifest_name: str
    method: str  # as the first log lines name it
    has_account: bool = False
    init_image: str = ""
    has_volumes: bool = False

    def manifest(self):
        """What is applied, and what differs from the guide ("" where nothing does)."""
        text = (MANIFESTS / f"{self.manifest_name}.yaml").read_text()
        if self.has_volumes:
            return with_volumes(text), "a volume for each pod's data is added"
        if self.init_image.endswith(":latest") and is_stand_in(self.init_image):
            line = f"        image: {self.init_image}\n"
            return (replaced_once(text, line, f"{line}        imagePullPolicy: IfNotPresent\n"),
                    "imagePullPolicy: IfNotPresent, because Kubernetes pulls a tag `latest` each time and no registry has the stand-in")
        return text, ""


OPTIONS = {"dns": Option("DNS SRV", "dns", "dns"),
           "kubernetes": Option("Kubernetes API", "kubernetes", "kubernetes", has_account=True),
           "file": Option("peers file by busybox", "file", "file", init_image=BUSYBOX),
           "file-kubectl": Option("peers file by kubectl", "file-kubectl", "file", has_account=True, init_image=KUBECTL),
           "volumes": Option("DNS SRV, with volumes", "dns", "dns", has_volumes=True)}


class Example(Members):
    port = 8090
    may_keep_learners = True  # nobody removes the members whose pods `kubectl scale` took away

    def __init__(self):
        super().__init__(Kube(NAMESPACE, "app=whitewater"), "whitewater")


def replaced_once(text, old, new):
    check(text.count(old) == 1, f"the manifest holds {text.count(old)} times {old!r}, expected once")
    return text.replace(old, new)


def with_volumes(text):
    """Adds a volume for the data, which the image's user may write."""
    container = "      containers:\n      - name: whitewater\n"
    mounted = f"      securityContext: {{fsGroup: 10001}}\n{container}        volumeMounts: [{{name: data, mountPath: /var/lib/whitewater}}]\n"
    return replaced_once(replaced_once(text, "  replicas: 5\n", "  replicas: 5\n" + VOLUMES), container, mounted)


def is_stand_in(image):
    return bool(docker_images.label(image, STAND_IN))


def build_stand_in(image, kube):
    """Of the product's own busybox, and the kubectl of a node or of this machine. Bitnami's image runs as user 1001, so this one does too."""
    if image == BUSYBOX:
        return docker_images.build(image, f"FROM scratch\nCOPY --from={PRODUCT} /bin /bin\nCOPY --from={PRODUCT} /tmp /tmp\nENV PATH=/bin\n"
                                          f'LABEL {STAND_IN}=busybox\nCMD ["sh"]\n')
    with tempfile.TemporaryDirectory() as folder:
        if kube.kind_name:
            run(["docker", "cp", "--follow-link", f"{kube.control_plane()}:/usr/bin/kubectl", folder], 60)
        docker_images.build(image, f"FROM {PRODUCT}\nCOPY kubectl /bin/kubectl\nENV HOME=/tmp\nLABEL {STAND_IN}=kubectl\nUSER 1001\n"
                                   'ENTRYPOINT ["kubectl"]\nCMD []\n', f"{folder}/kubectl" if kube.kind_name else shutil.which("kubectl"))


def prepare(kube, options):
    """Loads the images of these options into the nodes."""
    docker_images.load_product(kube)
    loads.prepare_history(kube)
    for image in sorted({option.init_image for option in options} - {""}):
        if not docker_images.has(image) and not docker_images.pulled(image):
            build_stand_in(image, kube)
        if is_stand_in(image):
            say(f"{image} is a stand-in, because it could not be pulled; `docker rmi {image}` forgets it")
        docker_images.load_into(kube, [image])


def clear():
    """Removes what these tests made in the namespace. Objects of the same names that they did not make stay, and end the run."""
    members = Example()
    if members.kubectl("get", "configmap", OURS, check=False).returncode != 0:
        found = members.kubectl("get", *OBJECTS, "--ignore-not-found", "-o", "name").stdout.split()
        return check(not found, f"the tests need the names {', '.join(found)} in the namespace {NAMESPACE}, and did not make those objects")
    members.kubectl("delete", *OBJECTS, "--ignore-not-found", seconds=120)
    members.kubectl("delete", "pods,pvc", "-l", members.kube.selector, "--ignore-not-found", "--grace-period=1", seconds=120)
    members.wait_pods(0)
    members.kubectl("delete", "configmap", OURS)
