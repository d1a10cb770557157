"""Which ports the services have, and whether probes, hooks and tests go to a port that lets them in."""
import unittest

import helm
from credentials_test import of_kind, pod_of


def variables(document):
    return {one["name"]: one.get("value") for one in pod_of(document)["containers"][0]["env"]}


def admitted_ports(policy, labels):
    rules = [rule for rule in policy["spec"]["ingress"]
             if "from" not in rule or any(peer["podSelector"]["matchLabels"].items() <= labels.items() for peer in rule["from"])]
    return {port["port"] for rule in rules for port in rule["ports"]}


class Ports(unittest.TestCase):
    def test_the_client_service_has_etcds_port_once_and_only_inside_the_cluster(self):
        for value, ports in (("service.port=8090", [8090, 2379]), ("service.port=2379", [2379]), ("service.type=LoadBalancer", [8090]),
                             ("patches.service.spec.type=NodePort", [8090])):
            with self.subTest(value):
                service, = (one for one in of_kind(helm.template("--set", value), "Service") if one["metadata"]["name"] == "ww-whitewater")
                self.assertEqual([(port, "client") for port in ports], [(one["port"], one["targetPort"]) for one in service["spec"]["ports"]])

    def test_the_job_uses_the_port_that_takes_its_credential_before_the_upgrade(self):
        for is_separate, port in ((False, 2379), (True, 8090)):
            before = helm.template(*helm.with_values({"separatePorts": is_separate}))
            template = of_kind(before, "StatefulSet")[0]["spec"]["template"]
            with self.subTest(is_separate), helm.Cluster(5, spec={"template": template}) as cluster:
                job, = of_kind(cluster.upgrade(*helm.with_values({"separatePorts": not is_separate})), "Job")
                self.assertRegex(variables(job)["WHITEWATER_ENDPOINTS"], f":{port}$")
                self.assertIn(port, admitted_ports(of_kind(before, "NetworkPolicy")[0], job["spec"]["template"]["metadata"]["labels"]))

    def test_with_separate_ports_tests_reach_the_members_port_and_neither_clients_nor_probes_do(self):
        text = helm.template("--set", "separatePorts=true")
        policy, = of_kind(text, "NetworkPolicy")
        self.assertEqual({2379}, admitted_ports(policy, {"app.kubernetes.io/instance": "ww"}))
        self.assertEqual([{2379, 8090}] * 3, [admitted_ports(policy, pod["metadata"]["labels"]) for pod in of_kind(text, "Pod")])
        self.assertEqual("client", pod_of(of_kind(text, "StatefulSet")[0])["containers"][0]["livenessProbe"]["httpGet"]["port"])

    def test_strict_values_that_would_guard_nothing_are_refused(self):
        for values, next_step in (("separatePorts=true,tls.members.enabled=false", "Set tls.members.enabled"),
                                  ("tls.clients.trustLoopback=false", "Set tls.clients.refusePlainText")):
            with self.subTest(values), self.assertRaisesRegex(helm.Refused, next_step):
                helm.template("--set", values)
