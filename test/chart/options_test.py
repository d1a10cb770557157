"""Where the server's options go: what needs a restart into the pod template, what does not into a file; and the chart that had all in the file."""
import json
import unittest

import helm
import yaml

SETTINGS = ("--show-only", "templates/configmap.yaml")
EARLIER = ("--show-only", "templates/configmap-earlier.yaml")
STATEFUL_SET = ("--show-only", "templates/statefulset.yaml")


def variables_in(text):
    """The member's environment; a name that stands twice is a warning of the API server."""
    containers = yaml.safe_load(text)["spec"]["template"]["spec"]["containers"]
    rows = [(one["name"], one.get("value")) for one in containers[0]["env"]]
    assert len(rows) == len(dict(rows)), sorted(rows)
    return dict(rows)


def file_in(text):
    return json.loads(yaml.safe_load(text)["data"]["config.json"])


class Options(unittest.TestCase):
    def test_each_kind_in_its_place(self):
        values = helm.with_values({"config": {"log_level": "debug", "preferred_leader_zone": 1, "election_timeout_ms": 2000, "lease_reads": False,
                                              "log_budget_bytes": 1073741824, "dns_servers": ["10.0.0.1:53", "10.0.0.2:53"],
                                              "hosts_file": "/a/$(POD_NAME)", "disk_stall_ms": "3s"}})
        self.assertEqual({"bootstrap_expect": 3, "bootstrap_single": False, "log_level": "debug", "preferred_leader_zone": 1},
                         file_in(helm.template(*SETTINGS, *values)))
        environment = variables_in(helm.template(*STATEFUL_SET, *values))
        expected = {"ELECTION_TIMEOUT_MS": "2000", "LEASE_READS": "false", "LOG_BUDGET_BYTES": "1073741824", "DNS_SERVERS": "10.0.0.1:53,10.0.0.2:53",
                    "HOSTS_FILE": "/a/$$(POD_NAME)", "DISK_STALL_MS": "3s"}
        self.assertLessEqual({f"WHITEWATER_{name}": value for name, value in expected.items()}.items(), environment.items())
        self.assertFalse({"WHITEWATER_LOG_LEVEL", "WHITEWATER_PREFERRED_LEADER_ZONE"} & set(environment))

    def test_the_environment_of_the_user_wins(self):
        stated = [{"name": "WHITEWATER_ELECTION_TIMEOUT_MS", "value": "3000"}]
        values = helm.with_values({"config": {"election_timeout_ms": 2000}, "extraEnv": stated})
        self.assertEqual("3000", variables_in(helm.template(*STATEFUL_SET, *values))["WHITEWATER_ELECTION_TIMEOUT_MS"])

    def test_options_that_fit_the_others(self):
        """Numbers as people and tools write them, and what wins over `config`, which no guard knows."""
        for values in ({"config": None}, {"config": {"log_level": "INFO"}},
                       {"config": {"heartbeat_interval_ms": "0.4s"}}, {"config": {"election_timeout_ms": "1e+03"}},
                       {"config": {"log_budget_bytes": 33554432.0}}, {"config": {"log_segment_bytes": "4 MiB", "log_budget_bytes": "8m"}},
                       {"config": {"election_timeout_ms": "12s"}}, {"config": {"heartbeat_interval_ms": 900}},
                       {"config": {"request_timeout_ms": 900}},
                       {"config": {"heartbeat_interval_ms": 900, "election_timeout_ms": 1000}, "extraArgs": ["--election-timeout-ms=2000"]},
                       {"config": {"heartbeat_interval_ms": 900}, "extraEnv": [{"name": "WHITEWATER_ELECTION_TIMEOUT_MS", "value": "2000"}]}):
            with self.subTest(values):
                helm.template(*STATEFUL_SET, *helm.with_values(values))

    def test_what_only_a_failed_revision_has_added_is_taken_back(self):
        """helm itself leaves it in the StatefulSet."""
        bad = [{"name": "WHITEWATER_LOG_BUDGET_BYTES", "value": "16MiB"},
               {"name": "WHITEWATER_BOOTSTRAP_TOKEN", "valueFrom": {"secretKeyRef": {"name": "missing", "key": "token"}}}]
        emptied = [{"name": bad[0]["name"]}]
        for last, there, expected in (("failed", bad, {"WHITEWATER_LOG_BUDGET_BYTES": "", "WHITEWATER_BOOTSTRAP_TOKEN": ""}),
                                      ("deployed", bad, {}), ("deployed", emptied, {"WHITEWATER_LOG_BUDGET_BYTES": ""})):
            template = {"spec": {"containers": [{"name": "whitewater", "env": there}], "volumes": [], "nodeSelector": {"a": "b"}}}
            with self.subTest(last=last, there=there), helm.Cluster(3, revisions=("deployed", last), spec={"template": template}) as server:
                sets = [one for one in yaml.safe_load_all(server.helm("upgrade")["manifest"]) if one and one["kind"] == "StatefulSet"]
                rows = {one["name"]: one for one in sets[0]["spec"]["template"]["spec"]["containers"][0]["env"]}
                self.assertEqual(expected, {name: rows[name]["value"] for name in {one["name"] for one in bad} & set(rows)})
                self.assertEqual(last == "failed", "nodeSelector" in sets[0]["spec"]["template"]["spec"])
                if last == "failed":
                    self.assertIn("valueFrom", rows["WHITEWATER_BOOTSTRAP_TOKEN"], "null deletes it")

    def test_the_pods_are_the_same_for_every_number_of_members(self):
        """Or those that stay would restart in the middle of a shrink."""
        for mode in ("dns", "kubernetes", "file"):
            with helm.Cluster(5, "5") as server:
                templates = [yaml.safe_load(server.upgrade(*STATEFUL_SET, "--set", f"replicaCount={count},discovery.mode={mode}"))["spec"]["template"]
                             for count in (1, 2, 3, 5, 7)]
            for template in templates:
                self.assertEqual(templates[0], template)


class EarlierChart(unittest.TestCase):
    OPTIONS = {"election_timeout_ms": 1500, "log_level": "debug"}

    def test_pods_that_read_all_options_from_the_file_find_what_they_had(self):
        with helm.Cluster(3, options=self.OPTIONS) as server:
            values = ("--set", "config.election_timeout_ms=2000,config.log_level=warn,replicaCount=5")
            self.assertEqual({"bootstrap_expect": 5, "bootstrap_single": False, "election_timeout_ms": 1500, "log_level": "warn"},
                             file_in(server.upgrade(*EARLIER, *values)))
            self.assertNotIn("election_timeout_ms", file_in(server.upgrade(*SETTINGS, *values)))

    def test_the_file_goes_with_the_last_of_these_pods(self):
        template = {"spec": {"containers": [], "volumes": [{"name": "settings", "configMap": {"name": "ww-whitewater-live"}}]}}
        for updated, stays in ((2, True), (3, False)):
            with self.subTest(updated=updated), helm.Cluster(3, options=self.OPTIONS, spec={"template": template}) as server:
                server.objects[f"/apis/apps/v1/namespaces/{helm.NAMESPACE}/statefulsets/ww-whitewater"]["status"]["updatedReplicas"] = updated
                self.assertEqual(stays, "name: ww-whitewater\n" in "".join(
                    part for part in server.upgrade().split("---") if "kind: ConfigMap" in part))

    def test_volumes_of_the_user_may_name_the_file(self):
        """Lists are replaced by patches, so whoever has volumes of his own has copied this one."""
        volumes = [{"name": "settings", "configMap": {"name": "ww-whitewater"}}, {"name": "data", "emptyDir": {"medium": "Memory"}}]
        values = helm.with_values({"patches.statefulSet": {"spec": {"template": {"spec": {"volumes": volumes}}}}, "persistence.enabled": False})
        self.assertEqual(3, file_in(helm.template(*EARLIER, *values))["bootstrap_expect"])
