"""Unusual values that are right all the same."""
import pathlib
import tempfile
import unittest

import helm
import yaml

EVERYTHING = ("--values", str(helm.CHART / "ci/kubernetes-values.yaml"), "--values", str(helm.CHART / "ci/monitoring-values.yaml"))


class OneOfEachKey(yaml.SafeLoader):
    """Refuses maps that hold a key twice, as strict readers of YAML do."""

    def construct_mapping(self, node, deep=False):
        keys = [self.construct_object(key, deep) for key, _ in node.value]
        if len(keys) != len(set(keys)):
            raise yaml.constructor.ConstructorError(None, None, f"a key stands twice: {sorted(keys)}", node.start_mark)
        return super().construct_mapping(node, deep)


def render(*arguments):
    return [one for one in yaml.load_all(helm.template(*EVERYTHING, *arguments), OneOfEachKey) if one]


class Input(unittest.TestCase):
    def test_names_of_digits_are_texts(self):
        objects = render("--namespace", "123")
        self.assertEqual({"123"}, {one["metadata"]["namespace"] for one in objects})
        binding = next(one for one in objects if one["kind"] == "RoleBinding")
        self.assertEqual("123", binding["subjects"][0]["namespace"])
        monitor = next(one for one in objects if one["kind"] == "ServiceMonitor")
        self.assertEqual(["123"], monitor["spec"]["namespaceSelector"]["matchNames"])

    def test_labels_of_the_user_replace_ours(self):
        labels = {"app.kubernetes.io/part-of": "shop", "tier": "1"}
        objects = render(*helm.with_values({"commonLabels": labels, "podLabels": {"tier": "2"}, "persistence.labels": {"tier": "3"}}))
        for one in objects:
            with self.subTest(kind=one["kind"], name=one["metadata"]["name"]):
                self.assertLessEqual(labels.items(), one["metadata"]["labels"].items())
        members = next(one for one in objects if one["kind"] == "StatefulSet")["spec"]
        self.assertEqual("2", members["template"]["metadata"]["labels"]["tier"])
        self.assertEqual("3", members["volumeClaimTemplates"][0]["metadata"]["labels"]["tier"])

    def test_the_selector_is_as_kubectl_takes_it(self):
        members = next(one for one in render() if one["kind"] == "StatefulSet")["spec"]
        variables = {one["name"]: one.get("value") for one in members["template"]["spec"]["containers"][0]["env"]}
        self.assertEqual(members["selector"]["matchLabels"], dict(part.split("=") for part in variables["LABEL_SELECTOR"].split(",")))

    def test_names_of_releases(self):
        """What the API server refuses in one object is refused before any object is made."""
        def refusal(name, *arguments):
            try:
                helm.helm("template", name, str(helm.CHART), *arguments)
            except helm.Refused as refused:
                return str(refused)
            return ""
        for name, better in (("2048-preview", "ww-2048-preview-whitewater"), ("pr-1.4.2", "ww-pr-1-4-2-whitewater"), ("1", "ww-1-whitewater"),
                             ("9-whitewater", "ww-9-whitewater"), ("0" * 53, "ww-" + "0" * 49)):
            with self.subTest(name):
                self.assertIn(f'release name "{name}"', refusal(name))
                self.assertIn(f"Set fullnameOverride, for example --set fullnameOverride={better}", refusal(name))
                self.assertEqual("", refusal(name, "--set", f"fullnameOverride={better}"))
        for name in ("a", "a" * 53, "whitewater", "a" * 51 + "-b", "a" * 49 + "---b", "pr-142"):
            with self.subTest(name):
                self.assertEqual("", refusal(name))

    def test_names_of_objects_are_short_enough(self):
        longest = ("--set", "fullnameOverride=" + "a" * 52, "--set", "service.perPod.enabled=true,replicaCount=64")
        with helm.Cluster() as cluster:
            objects = [*render(*longest), *(one for one in yaml.safe_load_all(cluster.upgrade(*longest)) if one)]
        for one in objects:
            name, most = one["metadata"]["name"], 63 if one["kind"] in ("Service", "Job") else 52 if one["kind"] == "StatefulSet" else 253
            with self.subTest(kind=one["kind"], name=name):
                self.assertLessEqual(len(name), most)
                self.assertRegex(name, "^[a-z]([-a-z0-9]*[a-z0-9])?$")

    def test_numbers_that_are_texts(self):
        def image(*arguments):
            return yaml.safe_load(helm.template("--show-only", "templates/statefulset.yaml", *arguments))["spec"]["template"]["spec"]["containers"][0]["image"]
        with tempfile.TemporaryDirectory() as folder:
            def in_file(text):
                path = pathlib.Path(folder, "values.yaml")
                path.write_text(text)
                return "--values", str(path)
            for arguments, tag in ((("--set", "image.tag=2"), "2"), (("--set", "image.tag=1.10"), "1.10"), (("--set", "image.tag=1e3"), "1e3"),
                                   (("--set", "image.tag=20261219"), "20261219"), (in_file("image: {tag: 20261219}"), "20261219")):
                with self.subTest(arguments):
                    self.assertEqual(f"whitewater:{tag}", image(*arguments))
            for text in ("1.10", "1e3", "1234e56", "12345678901234567890"):
                with self.subTest(text), self.assertRaises(helm.Refused) as caught:
                    image(*in_file(f"image: {{tag: {text}}}"))
                self.assertIn("--set-string image.tag=", str(caught.exception))

    def test_the_first_pod_may_have_another_number(self):
        start = helm.with_values({"patches.statefulSet": {"spec": {"ordinals": {"start": 1}}}, "service.perPod.enabled": True})
        objects = render(*start, "--set", "replicaCount=3")
        services = {one["metadata"]["name"] for one in objects if one["kind"] == "Service"}
        self.assertLessEqual({"ww-whitewater-1", "ww-whitewater-3"}, services)
        self.assertNotIn("ww-whitewater-0", services)
        role = next(one for one in objects if one["kind"] == "Role")
        self.assertEqual("ww-whitewater-1", role["rules"][-1]["resourceNames"][0])
        members = next(one for one in objects if one["metadata"]["name"].endswith("test-members"))
        self.assertEqual([f"ww-whitewater-{i}" for i in (1, 2, 3)],
                         [one.split(".")[0] for one in members["spec"]["containers"][0]["env"][0]["value"].split(",")])

    def test_the_founders_know_where_the_pods_begin(self):
        """Else they wait for a pod 0. Kubernetes before 1.27 ignores the field, so that there is one."""
        for start, kube, expected in ((1, helm.NEWEST, "1"), (0, helm.NEWEST, None), (1, "1.26.0", None)):
            text = helm.template("--show-only", "templates/statefulset.yaml", *helm.with_values(
                {"patches.statefulSet": {"spec": {"ordinals": {"start": start}}}}), kube=kube)
            environment = {one["name"]: one.get("value") for one in yaml.safe_load(text)["spec"]["template"]["spec"]["containers"][0]["env"]}
            with self.subTest(start=start, kube=kube):
                self.assertEqual(expected, environment.get("WHITEWATER_BOOTSTRAP_FIRST"))

    def test_extra_objects_as_text(self):
        text = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: {{ .Release.Name }}-text\n"
        objects = render(*helm.with_values({"extraObjects": [text, {"kind": "ConfigMap", "metadata": {"name": "{{ .Release.Name }}-map"}}]}))
        names = {one["metadata"]["name"] for one in objects if one["kind"] == "ConfigMap"}
        self.assertLessEqual({"ww-text", "ww-map"}, names)

    def test_every_object_can_be_patched(self):
        keys = yaml.safe_load((helm.CHART / "values.yaml").read_text())["patches"]
        patches = helm.with_values({f"patches.{key}": {"metadata": {"annotations": {"patch": key}}} for key in keys})
        with helm.Cluster(6) as cluster:  # more than are wanted, so that there is the Job too
            texts = [cluster.upgrade(*EVERYTHING, *patches, "--set", "service.perPod.enabled=true,backup.enabled=true,restore.from=/backup"),
                     cluster.upgrade(*patches, "--set", "metrics.podMonitor.enabled=true",
                                     *helm.with_values({"tls.clients.certificates": [{"certManager": "a", "issuerRef": {"name": "own"}}]}))]
        objects = [one for text in texts for one in yaml.safe_load_all(text) if one] + [one for one in render(*patches) if one["kind"] == "Job"]
        seen = [one["metadata"]["annotations"].get("patch") for one in objects]
        self.assertEqual(set(keys), set(seen))
