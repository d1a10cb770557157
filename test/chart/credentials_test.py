"""Secrets, certificates and users: who makes them, which pod gets what, and upgrades that would lock members out."""
import base64
import json
import pathlib
import shutil
import subprocess
import tempfile
import unittest

import helm
import yaml

A, B = {"generated": "a"}, {"generated": "b"}
SECRET = "ww-whitewater-members-a"
CERTIFICATE_A, CERTIFICATE_B = "ww-whitewater-members-tls-a", "ww-whitewater-members-tls-b"
EXAMPLE = ("--values", str(helm.CHART / "ci/tls-values.yaml"))


def of_kind(text, *kinds):
    return [one for one in yaml.safe_load_all(text) if one and one["kind"] in kinds]


def pod_of(document):
    return document["spec"].get("template", document)["spec"]


def sources_of(pod):
    return [source["secret"] for volume in pod["volumes"] if volume["name"] == "whitewater-credentials" for source in volume["projected"]["sources"]]


class GeneratedSecrets(unittest.TestCase):
    def test_with_a_cluster_only_missing_secrets_are_made_and_no_revision_owns_them(self):
        with helm.Cluster(3) as cluster:
            release = cluster.helm("upgrade", *helm.with_values({"tls.members.secrets": [A, B], "tls.members.certificates": [A]}))
        self.assertEqual([], of_kind(release["manifest"], "Secret", "Job", "Role"))
        made = {hook["name"]: yaml.safe_load(hook["manifest"])["data"] for hook in release["hooks"] if hook["kind"] == "Secret"}
        self.assertEqual({"ww-whitewater-members-b", CERTIFICATE_A}, set(made))
        self.assertGreaterEqual(len(base64.b64decode(made["ww-whitewater-members-b"]["secret"])), 32)
        headless = "ww-whitewater-headless.kv.svc.cluster.local"
        with tempfile.TemporaryDirectory() as folder:
            for name, text in made[CERTIFICATE_A].items():
                pathlib.Path(folder, name).write_bytes(base64.b64decode(text))
            for purpose, host in (("sslclient", headless), ("sslserver", f"ww-whitewater-0.{headless}")):
                subprocess.run(["openssl", "verify", "-CAfile", "ca.crt", "-purpose", purpose, "-verify_hostname", host, "tls.crt"],
                               cwd=folder, check=True, capture_output=True, timeout=helm.SECONDS_MAX)

    def test_without_a_cluster_another_job_has_another_name(self):
        """The recorded renders show that the same values give the same Job."""
        texts = [helm.template("--set", f"fullnameOverride={'x' * 52},image.tag={tag}") for tag in ("a", "b")]
        self.assertEqual([], of_kind(texts[0], "Secret"))
        self.assertEqual([63, 63], [len(name) for name in {of_kind(text, "Job")[0]["metadata"]["name"] for text in texts}])

    def test_reused_values_of_an_earlier_chart_give_the_defaults(self):
        with tempfile.TemporaryDirectory() as folder:
            path = shutil.copytree(helm.CHART, pathlib.Path(folder, "chart")) / "values.yaml"
            values = yaml.safe_load(path.read_text())
            del values["tls"], values["auth"], values["metrics"]["port"], values["patches"]["secretsJob"], values["patches"]["certificates"]
            del values["separatePorts"], values["scaleIn"]["forcedRevision"]
            path.write_text(yaml.safe_dump(values))
            for more in ((), EXAMPLE):
                self.assertEqual(helm.helm("template", str(helm.CHART), *more), helm.helm("template", str(path.parent), *more))


class Pods(unittest.TestCase):
    def test_tools_get_the_credentials_of_members_and_nothing_else(self):
        with helm.Cluster(5) as cluster:
            tools = of_kind(cluster.upgrade(*EXAMPLE, "--set-json", 'tls.clients.certificates=[{"existingSecret": "seen"}]'), "Job", "Pod")
        self.assertEqual(4, len(tools))
        for tool in tools:
            sources = sources_of(pod_of(tool))
            self.assertEqual({"own", "ww-whitewater-members-issued-a", "next-authority"}, {one["name"] for one in sources})
            self.assertEqual({tool["kind"] == "Job"}, {one.get("optional", False) for one in sources})
            container = pod_of(tool)["containers"][0]
            named = {path for one in container["env"] if one["name"].endswith("_FILE") for path in one["value"].split(",")}
            self.assertEqual(named, {f"{container['volumeMounts'][0]['mountPath']}/{one['items'][0]['path']}" for one in sources})

    def test_own_volumes_and_certificates_by_config_go_with_the_secret(self):
        text = helm.template(*helm.with_values({"patches.statefulSet.spec.template.spec.volumes": [{"name": "tls", "emptyDir": {}}],
                                                "config": {"cert_file": "/tls/a", "key_file": "/tls/b"}, "tls.clients.refusePlainText": True}))
        self.assertEqual([SECRET], [one["name"] for one in sources_of(pod_of(of_kind(text, "StatefulSet")[0]))])

    def test_turned_off_nothing_is_left_and_the_notes_say_so(self):
        with helm.Cluster(3) as cluster:
            release = cluster.helm("upgrade", "--set", "tls.members.enabled=false")
        self.assertNotIn("whitewater-credentials", release["manifest"] + json.dumps(release["hooks"]))
        self.assertIn("whoever reaches them can act as a member", release["info"]["notes"])


class LockOut(unittest.TestCase):
    HAS_SECRET = {"secrets": [f"{SECRET}/secret"]}
    OWN = [{"existingSecret": CERTIFICATE_B}, {"existingSecret": CERTIFICATE_A}]
    ROWS = [  # what a ready pod has, the new tls.members, and the refusal
        ({}, {}, ""),
        ({}, {"refusePlainText": True}, "has no secret or certificate yet"),
        (HAS_SECRET, {"secrets": [A, B]}, ""),
        (HAS_SECRET, {"secrets": [B]}, "could not talk to ww-whitewater-1"),
        (HAS_SECRET, {"secrets": [], "certificates": OWN}, "could not talk to"),
        (HAS_SECRET, {"enabled": False, "confirmRevision": 1}, "peers open`, then repeat this upgrade with --set tls.members.confirmRevision=2"),
        (HAS_SECRET, {"enabled": False, "confirmRevision": 2}, ""),
        ({**HAS_SECRET, "refusePlainText": True}, {"enabled": False}, "would refuse members without TLS"),
        ({"certificates": [CERTIFICATE_A]}, {"certificates": OWN}, "could not talk to"),
        ({"certificates": [CERTIFICATE_A, CERTIFICATE_B]}, {"certificates": OWN[:1]}, "could not talk to"),
        ({"certificates": [CERTIFICATE_A, CERTIFICATE_B]}, {"certificates": OWN}, ""),
    ]

    def test_new_pods_must_fit_those_that_are_ready(self):
        """The pod of a failed upgrade, which is not ready, does not count."""
        def refusal(row):
            pods = [helm.pod("ww-whitewater-1", ready="True"), helm.pod("ww-whitewater-2")]
            for pod, has in zip(pods, (row[0], {"secrets": ["mistyped/secret"]})):
                pod["metadata"]["annotations"] = {"whitewater.io/credentials": json.dumps(has)} if has else {}
            with helm.Cluster(3, pods=pods) as cluster:
                try:
                    cluster.helm("upgrade", *helm.with_values({"tls.members": row[1]}))
                except helm.Refused as refused:
                    return str(refused)
            return ""

        for row, text in zip(self.ROWS, helm.in_parallel(refusal, self.ROWS)):
            with self.subTest(row):
                self.assertIn(row[2], text)
                self.assertEqual(bool(row[2]), bool(text), text)
