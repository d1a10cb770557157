"""Images: what this machine's Docker holds, builds or can pull, and the way into the nodes."""
import pathlib
import shutil
import subprocess
import tempfile

from kube import check, run, say

ROOT = pathlib.Path(__file__).resolve().parents[2]
PRODUCT = "whitewater:1"


def has(image):
    return run(["docker", "image", "inspect", image], 30, check=False).returncode == 0


def pulled(image):
    try:
        return run(["docker", "pull", "--quiet", image], 60, check=False).returncode == 0
    except subprocess.TimeoutExpired:
        return False


def build(tag, dockerfile, *files):
    """Builds from the text of a Dockerfile, with `files` as its context. Every user may read and run them."""
    has_buildx = run(["docker", "buildx", "version"], 30, check=False).returncode == 0
    with tempfile.TemporaryDirectory() as folder:
        pathlib.Path(folder, "Dockerfile").write_text(dockerfile)
        for file in files:
            pathlib.Path(shutil.copy(file, folder)).chmod(0o755)
        say(f"building the image {tag}")
        run(["docker", "build", "--quiet", "--tag", tag, folder], 600, environment={} if has_buildx else {"DOCKER_BUILDKIT": "0"})


def label(image, name):
    """Empty if the image or its label does not exist."""
    return run(["docker", "image", "inspect", "--format", f'{{{{index .Config.Labels "{name}"}}}}', image], 30, check=False).stdout.strip()


def require(image):
    check(has(image), f"there is no image {image}: ./dev image builds it")


def load_into(cluster, images, only_control_plane=False):
    """kind knows by the image's id which nodes have it already."""
    if not cluster.kind_name:
        say(f"this is no kind cluster: its nodes must hold {', '.join(images)} already")
        return
    for image in images:
        say(f"loading {image} into the nodes of the kind cluster \"{cluster.kind_name}\"")
        nodes = ["--nodes", cluster.control_plane()] if only_control_plane else []
        run(["kind", "load", "docker-image", image, "--name", cluster.kind_name, *nodes], 180)


def load_product(cluster):
    require(PRODUCT)
    load_into(cluster, [PRODUCT])
