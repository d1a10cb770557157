"""A real kube-apiserver keeps events and leases in a second cluster, with the flags of docs/large-clusters.md."""
import json
import pathlib
import re

from harness import NET, RAFT_PORT, Cluster, b64, check, unb64, wait_for
from kube_apiservers import ApiServer

PAGE = pathlib.Path(__file__).resolve().parents[2] / "docs/large-clusters.md"
OBJECTS = {"/api/v1/namespaces/default/configmaps": {}, "/apis/coordination.k8s.io/v1/namespaces/default/leases": {},
           "/api/v1/namespaces/default/events": {"involvedObject": {"kind": "Pod", "namespace": "default", "name": "web"}}}


def flag_of_the_page(name, clusters):
    """Its value, with the addresses of these clusters."""
    value = re.search(rf"(?m)^    --{name}=(\S+)$", PAGE.read_text())[1]
    return re.sub(r"https://(\w+)-(\d):2379", lambda url: f"http://{clusters[url[1]].members[int(url[2])].address}:{RAFT_PORT}", value)


def kinds_in(cluster):
    answer = cluster.leader().ask("/v3/kv/range", {"key": b64("/registry/"), "range_end": b64("/registry0"), "keys_only": True}).json
    return {unb64(pair["key"]).split("/")[2] for pair in answer.get("kvs", [])}


def create_each(server, name):
    for path, fields in OBJECTS.items():
        def is_created():
            return server.ask("POST", path, {"metadata": {"name": name}, **fields})[0] in (201, 409)
        wait_for(f"{path}/{name} is created", is_created, 30, interval=0.2)


def scenario_kube_apiserver(context):
    """Events and leases go to the second cluster and nothing else does, also after one of its members is killed."""
    server = ApiServer(pathlib.Path(context.folder), f"{NET}.250")
    with Cluster(context) as main, Cluster(context) as busy, server:
        clusters = {"main": main, "busy": busy}
        main.start()
        for member in busy.members:
            member.address = f"{NET}.{200 + member.ordinal}"
        peers = ",".join(f"{member.name}={member.address}:{RAFT_PORT}" for member in busy.members)
        for member in busy.members:
            member.environment |= {"SERVICE_NAME": None, "WHITEWATER_PEERS": peers}
            member.start()
        busy.wait_ready()
        server.start(flag_of_the_page("etcd-servers", clusters), f"--etcd-servers-overrides={flag_of_the_page('etcd-servers-overrides', clusters)}")
        create_each(server, "first")
        check(kinds_in(busy) == {"events", "leases"}, f"the second cluster holds {kinds_in(busy)}")
        check("configmaps" in kinds_in(main) and not kinds_in(main) & {"events", "leases"}, f"the main cluster holds {kinds_in(main)}")
        busy.members[0].kill()  # the other members of the part have to be known to kube-apiserver too
        create_each(server, "second")
        for path in OBJECTS:
            names = {item["metadata"]["name"] for item in json.loads(server.ask("GET", path)[1])["items"]}
            check({"first", "second"} <= names, f"{path} lists {names}")
