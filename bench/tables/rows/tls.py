"""What TLS costs. Each round has new clusters, because two equal clusters can differ by more than TLS does."""
import secrets

from tables.clusters import Cluster, Setup, output_of
from tables.load import ONE, PUT, SMALL_DATA, WIDE, Load
from tables.results import PER_SECOND, Peer, Row, Topic


def add_tls(cluster: Cluster) -> None:
    """Between the members, and for clients that want it."""
    secret, certificate, key = (cluster.folder / name for name in ("secret", "server.crt", "server.key"))
    secret.write_text(secrets.token_hex(32))
    output_of("openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=bench", "-keyout", key, "-out", certificate)
    for command in cluster.commands:
        command += ["--peer-secret-file", str(secret), "--cert-file", str(certificate), "--key-file", str(key)]


ENCRYPTED, PLAIN = Setup(SMALL_DATA, prepare=add_tls, is_fresh=True), Setup(SMALL_DATA)


def cost(name: str, figure: str, must: float, connections: str) -> Row:
    lead_seconds = 0.5 if connections == ONE else 1  # 64 handshakes take a quarter of a second on each side
    encrypted, plain = (Load(f"{PUT} {connections} {flag}", warms_up=False, lead_seconds=lead_seconds) for flag in ("--tls", ""))
    return Row(name, ENCRYPTED, encrypted, figure, must, peer=Peer("without TLS", plain, PLAIN))


TOPIC = Topic("TLS", [
    cost("one client's put, p50, µs", "p50_us", 1.10, ONE),
    cost("puts a second, 64 x 1", PER_SECOND, 0.85, WIDE),
    cost("the members' CPU for such a put, µs", "members_us", 1.2, WIDE),
], """Members and clients use TLS. Connections stay open, so no handshake counts. The load generator encrypts on the same cores as the members.""")
