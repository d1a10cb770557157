"""Values that are refused: by a guard with its reason, or by the schema."""
import re
import unittest

import helm

GUARDS = [
    ({"replicaCount": 1}, "survives no failure"),
    ({"bootstrap.token": "a", "bootstrap.existingSecret.name": "b"}, "only one of them can be meant"),
    ({"replicaCount": 4, "podDisruptionBudget.maxUnavailable": 2}, "a majority has to stay: at most 1"),
    ({"replicaCount": 2, "podDisruptionBudget.maxUnavailable": 2}, "a majority has to stay: at most 1"),
    ({"dnsPolicy": "None"}, "the pods need a DNS server"),
    ({"drain.timeoutSeconds": 50}, "at least 63"),
    ({"terminationGracePeriodSeconds": 20}, "at least 33"),
    ({"seccomp.profile": "Localhost"}, "seccomp.localhostProfile: the profile Localhost needs"),
    ({"seccomp.localhostProfile": "a.json"}, "is not used with seccomp.profile: RuntimeDefault"),
    ({"metrics.serviceMonitor.enabled": True, "metrics.podMonitor.enabled": True}, "scraped twice"),
    ({"service.leader.enabled": True}, "only set with discovery.mode: kubernetes"),
    ({"persistence.enabled": False, "persistence.log.enabled": True}, "persistence.log.enabled: needs persistence.enabled"),
    ({"extraEnv": [{"name": "POD_NAME", "value": "x"}]}, "extraEnv: POD_NAME is set by the chart"),
    ({"podLabels": {"app.kubernetes.io/component": "x"}}, "part of the selectors"),
    ({"commonLabels": {"app.kubernetes.io/name": "x"}}, "part of the selectors"),
    ({"config.heartbeat_interval_ms": 900, "config.election_timeout_ms": 1000},
     "heartbeat_interval_ms: 900 ms must be less than half of election_timeout_ms (1000 ms)"),
    ({"config.heartbeat_interval_ms": "0.5 s", "config.request_timeout_ms": 900}, "500 ms must be less than half of request_timeout_ms"),
    ({"config.request_timeout_ms": 900, "config.election_timeout_ms": 1000},
     "request_timeout_ms: 900 ms must not be less than election_timeout_ms (1000 ms)"),
    ({"config.election_timeout_ms": "0.2m", "config.request_timeout_ms": "7s"},
     "request_timeout_ms: 7000 ms must not be less than election_timeout_ms (12000 ms)"),
    ({"config.log_segment_bytes": "5MB"}, "log_segment_bytes: 5000000 is not a multiple of 4 KiB"),
    ({"config.log_budget_bytes": "31M"}, "log_budget_bytes: 32505856 bytes must hold at least two segments of 16777216 bytes"),
    ({"restore.from": "/backup", "restore.revision": 5, "restore.time": "2026-03-01T12:00:00Z"}, "only one of them can be meant"),
    ({"restore.revision": 5}, "nothing would be restored"),
    ({"backup.rclone.remote": "s3:a"}, "copies what backup.enabled writes"),
    ({"metrics.port": 2379}, "Take another one"),
    ({"tls.members.secrets": []}, "neither a secret nor a certificate"),
    ({"tls.members.crlSecret": "a"}, "no certificates that it could withdraw"),
    ({"tls.clients.refusePlainText": True}, "need a certificate that clients see"),
    ({"config.client_cert_auth": True}, "clients are not asked for certificates"),
    ({"auth.enabled": True, "tls.members.enabled": False}, "need the members' secret or certificate"),
    ({"auth.enabled": True}, "root needs a first password"),
    ({"tls.clients.certificates": [{"generated": "a"}], "config.cert_file": "/a"}, "already set cert_file"),
    ({"standby.endpoints": ["https://etcd:2379"]}, "needs the authority of the source's certificates"),
    ({"standby.endpoints": ["http://etcd:2379"], "standby.certificateSecret": "a"}, "shown only to an endpoint with https://"),
    ({"standby.endpoints": ["http://etcd:2379"], "restore.from": "/backup"}, "a standby begins empty"),
]

# Five reasons are given in two ways: a budget, the grace period, a label of the selectors, two times.
GUARDS_TRIED_HERE = len(GUARDS) - 4
GUARDS_TRIED_ELSEWHERE = 22  # those that need a cluster, and those of names, texts and ports

SCHEMA = [
    ({"replicas": 3}, "replicas"),
    ({"replicaCount": 0}, "replicaCount"),
    ({"replicaCount": "three"}, "replicaCount"),
    ({"replicaCount": 65}, "replicaCount"),
    ({"discovery.mode": "consul"}, "mode"),
    ({"standby.endpoints": ["etcd:2379,other:2379"]}, "endpoints"),
    ({"config.no_such_option": 1}, "no_such_option"),
    ({"config.moved_from": "a.b"}, "moved_from"),
    ({"config.copy_as": "a" * 64}, "copy_as"),
    # Others would be found by the first pod of a roll-out.
    ({"config.election_timeout_ms": 49}, "election_timeout_ms"),
    ({"config.election_timeout_ms": "soon"}, "election_timeout_ms"),
    ({"config.log_budget_bytes": "1 GiByte"}, "log_budget_bytes"),
    ({"config.lease_reads": "maybe"}, "lease_reads"),
    ({"config.reactor": "select"}, "reactor"),
    ({"config.kubernetes_api": "10.0.0.1"}, "kubernetes_api"),
    ({"config.data_dir": "/elsewhere"}, "data_dir"),
    # Options that no pod restarts for: nothing else would tell of a mistake.
    ({"config.log_level": "debgu"}, "log_level"),
    ({"config.max_txn_ops": "lots"}, "max_txn_ops"),
    ({"config.max_connections": 2}, "max_connections"),
    ({"config.snapshot_rate_bytes": "1.5MiB"}, "snapshot_rate_bytes"),
    ({"config.snapshot_rate_bytes": -1}, "snapshot_rate_bytes"),
    ({"config.proposal_queue_bytes": "1MiB"}, "proposal_queue_bytes"),
    ({"image.digest": "sha256:short"}, "digest"),
    ({"image.tag": True}, "tag"),
    ({"serviceAccount.name": "My_Account"}, "name"),
    ({"image.pullPolicy": "Sometimes"}, "pullPolicy"),
    ({"seccomp.profile": "Default"}, "profile"),
    ({"persistence.size": "ten"}, "size"),
    ({"persistence.size": "10K"}, "size"),
    ({"persistence.size": "0Gi"}, "size"),
    ({"persistence.accessModes": []}, "accessModes"),
    ({"persistence.accessModes": ["ReadWriteAlways"]}, "accessModes"),
    ({"persistence.accessModes": ["ReadWriteOncePod", "ReadWriteOnce"]}, "accessModes"),
    ({"persistence.labels": {"disk": "a b"}}, "labels"),
    ({"persistence.annotations": {"a b": "c"}}, "a b"),
    ({"podLabels": {"a/b/c": "d"}}, "a/b/c"),
    ({"nodeSelector": {"disk": "-"}}, "nodeSelector"),
    ({"persistence.log.size": "ten"}, "size"),
    ({"persistence.retention.whenScaled": "Keep"}, "whenScaled"),
    ({"podAntiAffinityPreset": "medium"}, "podAntiAffinityPreset"),
    ({"fullnameOverride": "Upper"}, "fullnameOverride"),
    ({"bootstrap.expect": 0}, "expect"),
    ({"tls": {"enabled": True}}, "tls"),
    ({"tls.members.secrets": [{"generated": "a", "existingSecret": "b"}]}, "secrets"),
    ({"commonLabels": {"a": 1}}, "commonLabels"),
    ({"scaleIn.stepTimeout": "soon"}, "stepTimeout"),
]


class Refusals(unittest.TestCase):
    def refusals(self, rows):
        """Values, what the refusal must say, and what it says; nothing where there was none."""

        def refusal(row):
            try:
                helm.template(*helm.with_values(row[0]))
            except helm.Refused as refused:
                return str(refused)
            return ""

        return [(*row, text) for row, text in zip(rows, helm.in_parallel(refusal, rows))]

    def test_guards_say_why(self):
        for values, reason, text in self.refusals(GUARDS):
            with self.subTest(values=values):
                self.assertIn(reason, text)

    def test_every_guard_is_tried(self):
        text = "".join(path.read_text() for path in (helm.CHART / "templates").glob("*.tpl"))
        guards = [line for line in re.findall(r"\bfail .*", text) if "is no YAML" not in line]
        self.assertEqual(len(guards), GUARDS_TRIED_HERE + GUARDS_TRIED_ELSEWHERE, "a guard without a test")

    def test_schema_refuses(self):
        for values, name, text in self.refusals(SCHEMA):
            with self.subTest(values=values):
                self.assertIn("values don't meet the specifications of the schema", text)
                self.assertIn(name, text)
