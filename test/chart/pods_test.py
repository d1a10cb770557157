"""Values that concern every pod, or every object."""
import unittest

import helm
import yaml

EVERY_POD = {"backup.enabled": True, "restore.from": "/backup"}
SETTINGS = {"nodeSelector": {"disk": "fast"}, "tolerations": [{"operator": "Exists"}], "priorityClassName": "high", "schedulerName": "packing",
            "runtimeClassName": "crun", "dnsPolicy": "None", "dnsConfig": {"nameservers": ["10.0.0.10"]},
            "hostAliases": [{"ip": "10.0.0.1", "hostnames": ["a"]}]}


def documents(text):
    return [one for one in yaml.safe_load_all(text) if one]


class Pods(unittest.TestCase):
    def test_settings_reach_every_pod(self):
        arguments = helm.with_values({**EVERY_POD, **SETTINGS})
        with helm.Cluster(5, "5") as server:
            found = documents(server.upgrade(*arguments)) + documents(helm.template(*arguments))
        components = set()
        for one in found:
            if one["kind"] in ("StatefulSet", "Deployment", "Job", "Pod"):
                components.add(one["metadata"]["labels"]["app.kubernetes.io/component"])
                spec = one["spec"].get("template", one)["spec"]
                self.assertEqual(SETTINGS, {key: spec.get(key) for key in SETTINGS}, one["metadata"]["name"])
        self.assertEqual({"member", "backup", "restore", "scale-in", "secrets", "test"}, components)

    def test_another_namespace_is_as_a_release_in_it(self):
        def render(case):
            values = ("--values", str(case))
            return helm.template(*values), helm.template(*values, "--namespace", "other", "--set", f"namespaceOverride={helm.NAMESPACE}")
        for plain, overridden in helm.in_parallel(render, sorted(helm.CHART.glob("ci/*-values.yaml"))):
            self.assertEqual(plain, overridden)

    def test_members_do_not_move_to_another_namespace(self):
        with helm.Cluster(3) as server, self.assertRaisesRegex(helm.Refused, "their volumes cannot follow"):
            server.upgrade("--set", "namespaceOverride=other")

    def test_with_the_values_of_an_earlier_chart(self):
        """--reuse-values leaves out the new defaults."""
        missing = ("namespaceOverride", "schedulerName", "runtimeClassName", "dnsPolicy", "dnsConfig", "hostAliases",
                   "backup.podLabels", "backup.podAnnotations", "backup.affinity", "restore.cluster", "restore.replaces")
        present = helm.with_values(EVERY_POD)
        self.assertEqual(helm.template(*present), helm.template(*present, *(f"--set={key}=null" for key in missing)))
