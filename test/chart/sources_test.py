"""What the chart names has to exist: options, paths and verbs in the sources of the server, metrics in what it registers, values in templates."""
import json
import re
import unittest

import helm
import yaml

SOURCES = helm.ROOT / "src"
# Of the chart's own environment variables those that are no options: read at other places of the server.
NO_OPTIONS = {"WHITEWATER_CONFIG", "WHITEWATER_ENDPOINTS", "RESTORE_DONE"}
SET_BY_CHART = {"name", "pod_ip", "pod_uid", "zone", "node_name", "data_dir", "listen", "listen_client", "advertise", "discovery", "peers", "peers_file", "label_selector",
                "kubernetes_folder", "service_name", "service_port_name", "namespace", "bootstrap_expect", "bootstrap_first", "bootstrap_token",
                "bootstrap_single", "drain_delay_ms", "rejoin_removed", "listen_metrics", "refuse_plain_text", "root_password_file",
                "peer_secret_file", "peer_cert_file", "peer_key_file", "peer_trusted_ca_file", "peer_crl_file", "peer_cert_allowed_hostname",
                "peer_refuse_plain_text", "separate_ports", "trust_loopback", "await_restore", "source_endpoints", "source_ca_file",
                "source_cert_file", "source_key_file", "source_user", "source_password_file", "allow_open_standby"}
# The chart has one port and one certificate for members, lets them join by themselves, and its hooks are administrators by the members' secret.
# They need the JSON API, and Kubernetes keeps the log. An option of the chart reaches all members, and only one may be forced to a new cluster.
# A member with `dev` listens on loopback, where no probe reaches it.
# Its members find each other by the Service or the Kubernetes API, so the options of the other ways of discovery do not apply.
NOT_FOR_THE_CHART = {"listen_peer", "advertise_peer_urls", "peer_client_cert_file", "peer_client_key_file", "manual_membership",
                     "listen_client_http", "peer_admin", "peer_skip_client_san_verification", "json_api", "log_outputs", "log_rotation_bytes",
                     "log_rotation_files", "import_etcd", "force_new_cluster", "dev", "peers_dns_name", "srv_lists_founders"}


def read(path):
    return (SOURCES / path).read_text()


def options():
    """Name and variable of each option of the server."""
    found = dict(re.findall(r'^ +\{"([a-z_]+)", "([A-Z_]+)", "', read("options/table.cpp"), re.M))
    assert len(found) > 40, "the table of options was not understood"
    return found


def rows_of_options():
    """The lines of the server's table, each as one text."""
    return re.findall(r'\{"[a-z_]+", "[A-Z_]+", "[^{}]*\}', re.sub(r"\s+", " ", read("options/table.cpp")))


def metric_names():
    """What a member exports: each family that is registered, with the suffixes of histograms."""
    names = {"up"}
    pattern = re.compile(r'(histogram|counter|gauge)(?:_callback)?\(\s*"([a-z_]+)"|\{"((?:etcd|os|process|whitewater)_[a-z_]+)",\s+"')
    for path in SOURCES.rglob("*.cpp"):
        for kind, called, row in pattern.findall(path.read_text()):
            names.add(called or row)
            if kind == "histogram":
                names.update(f"{called}_{suffix}" for suffix in ("bucket", "sum", "count"))
    assert len(names) > 60, "the registrations of metrics were not understood"
    return names


def names_in(query):
    """Names of metrics in PromQL: what is no label, no text, no function and no word of the language."""
    query = re.sub(r'"[^"]*"', "", query)
    query = re.sub(r"\{[^}]*\}|\[[^]]*\]", "", query)
    query = re.sub(r"\b(by|without|on|ignoring|group_left|group_right)\s*\([^)]*\)", "", query)
    words = re.findall(r"[a-zA-Z_:][a-zA-Z0-9_:]*(?!\s*\(|[a-zA-Z0-9_:])", query)
    return {word for word in words if word not in {"or", "and", "unless", "bool"} and not re.fullmatch(r"sum|count|max|min|e", word)}


def rules():
    text = helm.template("--show-only", "templates/prometheusrule.yaml", "--set", "metrics.prometheusRule.enabled=true")
    return yaml.safe_load(text)["spec"]


def paths(values, schema, prefix=""):
    """Every value, down to those whose content is the user's own."""
    for key, value in values.items():
        yield prefix + key, key in schema["properties"]
        if isinstance(value, dict) and "properties" in schema["properties"].get(key, {}):
            yield from paths(value, schema["properties"][key], f"{prefix}{key}.")


class Sources(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cases = sorted(helm.CHART.glob("ci/*-values.yaml"))
        texts = helm.in_parallel(lambda case: helm.template("--values", str(case)), cases)
        cls.renders = [one for text in texts for one in yaml.safe_load_all(text) if one]
        with helm.Cluster(5) as cluster:
            cls.renders += [one for one in yaml.safe_load_all(cluster.upgrade()) if one]
        cls.values = yaml.safe_load((helm.CHART / "values.yaml").read_text())
        cls.schema = json.loads((helm.CHART / "values.schema.json").read_text())

    def containers(self):
        for document in self.renders:
            spec = document.get("spec") or {}
            spec = spec.get("template", {}).get("spec", spec)
            for container in spec.get("initContainers", []) + spec.get("containers", []):
                if "whitewater" in container["image"]:
                    yield container

    def test_environment(self):
        known = set(options().values()) | NO_OPTIONS | {"TZ", "MIN_PEERS"}
        sources = "".join(path.read_text() for path in SOURCES.rglob("*.[ch]pp"))
        for name in NO_OPTIONS:
            self.assertIn(f'"{name}"', sources)
        used = {variable["name"] for container in self.containers() for variable in container.get("env", [])}
        self.assertLessEqual(used, known)
        self.assertGreater(len(used), 12)

    def test_options_of_the_configuration_file(self):
        self.assertEqual(set(options()) - SET_BY_CHART - NOT_FOR_THE_CHART, set(self.schema["properties"]["config"]["properties"]))
        self.assertLessEqual(SET_BY_CHART | NOT_FOR_THE_CHART, set(options()))
        for name in self.schema["properties"]["config"]["properties"]:
            self.assertEqual(f"WHITEWATER_{name.upper()}", options()[name], "by this name it stands in the pod template")

    def test_options_that_need_no_restart(self):
        live = {row.split('"')[1] for row in rows_of_options() if row.endswith(", live}")}
        template = (helm.CHART / "templates/_options.tpl").read_text()
        self.assertEqual(live, set(re.search(r'define "whitewater.liveOptions" -}}(.*?){{-', template, re.S)[1].split()))
        for key, values, needs_restart in (("log_level", ("info", "warn"), False), ("disk_stall_ms", (4000, 5000), True)):
            texts = {helm.template("--show-only", "templates/statefulset.yaml", "--set", f"config.{key}={value}") for value in values}
            self.assertEqual(2 if needs_restart else 1, len(texts), key)

    def test_the_schema_knows_the_bounds_of_options(self):
        schema = self.schema["properties"]["config"]["properties"]
        units = {"kib": 2 ** 10, "mib": 2 ** 20, "gib": 2 ** 30, "max_voters_limit": 31}
        self.assertIn("max_voters_limit = 31;", read("options/options.hpp"))
        checked = set()
        for row in rows_of_options():
            name = row.split('"')[1]
            bounds = re.search(r'", ([^",]+), ([^",]+)(, (ms|bytes|none)(, live)?)?\}$', row)
            if not bounds or name not in schema or "minimum" not in schema[name]:
                continue
            least, most = (eval(text.replace("'", "").replace("ULL", ""), {}, units) for text in bounds.groups()[:2])
            self.assertEqual((least, most), (schema[name]["minimum"], schema[name]["maximum"]), name)
            checked.add(name)
        self.assertGreater(len(checked), 15)

    def test_the_schema_knows_the_choices(self):
        """In lower case as the server lists them, and in upper case, which it takes too."""
        listed = {tuple(re.findall(r'\{"([a-z]+)"', one)) for one in re.findall(r"ChoiceNames<[\w:]+> names\{(.*?)\};", read("options/choices.hpp"), re.S)}
        choices = {name: one["enum"] for name, one in self.schema["properties"]["config"]["properties"].items() if "enum" in one}
        self.assertEqual({"auto_compaction_mode", "log_format", "log_level", "log_strategy", "reactor"}, set(choices))
        for name, words in choices.items():
            lower = tuple(words[:len(words) // 2])
            self.assertIn(lower, listed, name)
            self.assertEqual([word.upper() for word in lower], words[len(lower):], name)

    def test_the_guards_know_the_defaults_of_options(self):
        defaults = {row.split('"')[1]: re.search(r'&O::\w+, "([^"]*)"', row)[1] for row in rows_of_options()}
        guards = re.findall(r'"whitewater.optionNumber" \(list . "(\w+)" "?(\w+)"?\)', (helm.CHART / "templates/_options_guards.tpl").read_text())
        self.assertEqual(5, len(guards))
        derived = ("election_timeout_ms", "heartbeat_interval_ms", "request_timeout_ms")  # from those that are given
        for name, default in guards:
            self.assertEqual("0" if name in derived else defaults[name], default, name)

    def test_probe_paths(self):
        served = set(re.findall(r'ProbePath\{"(/[a-z]+)"', read("status/health.cpp")))
        used = {container[probe]["httpGet"]["path"] for container in self.containers()
                for probe in ("startupProbe", "livenessProbe", "readinessProbe") if probe in container}
        self.assertEqual({"/startupz", "/livez", "/readyz"}, used)
        self.assertLessEqual(used, served)

    def test_verbs_and_flags(self):
        overview = read("cli/commands.cpp")  # a unit test holds it to the table of commands
        verbs = set(re.findall(r"^  ([a-z][a-z-]+) ", overview, re.MULTILINE))
        lines = [container["args"] for container in self.containers() if "args" in container and "command" not in container]
        lines += [container["lifecycle"]["preStop"]["exec"]["command"][1:] for container in self.containers() if "lifecycle" in container]
        self.assertEqual({"serve", "discover", "scale", "drain", "put", "get", "del", "doctor", "create-secret", "backup", "restore-once", "start-empty",
                          "standby"},
                         {line[0] for line in lines})
        self.assertLessEqual({line[0] for line in lines}, verbs)
        texts = "".join(path.read_text() for path in (SOURCES / "cli").glob("*.cpp"))
        for line in lines:
            for flag in (word.split("=")[0] for word in line if word.startswith("--") and word != "--" and line[0] != "serve"):
                self.assertIn(f'"{flag}"', texts)

    def test_exit_code_of_a_refusal(self):
        """With which the Job that removes members is not tried again."""
        code = re.search(r"refused = (\d+),", read("cli/command.hpp"))[1]
        jobs = [one["spec"] for one in self.renders if one["kind"] == "Job" and one["metadata"]["name"].endswith("-scale-in")]
        self.assertTrue(jobs)
        for job in jobs:
            self.assertEqual([{"action": "FailJob", "onExitCodes": {"containerName": "scale-in", "operator": "In", "values": [int(code)]}}],
                             job["podFailurePolicy"]["rules"])

    def test_label_of_the_leader(self):
        sources = "".join(path.read_text() for part in ("discovery", "server") for path in (SOURCES / part).rglob("*.[ch]pp"))
        selectors = [one["spec"]["selector"] for one in self.renders if one["kind"] == "Service"]
        roles = [one["whitewater.io/role"] for one in selectors if "whitewater.io/role" in one]
        self.assertEqual(["leader"], roles)
        patched = [rule["resourceNames"] for one in self.renders if one["kind"] == "Role" for rule in one["rules"] if rule["verbs"] == ["patch"]]
        self.assertEqual([16], [len(names) for names in patched], "a pod that kubectl scale adds may lead, and has to say so")
        for text in ('role_label = "whitewater.io/role"', 'set_role(', '"leader"', '{"patch", "", "pods"'):
            self.assertTrue(text in sources, text)

    def test_ports(self):
        self.assertIn("raft_port_default = 8090", "".join(path.read_text() for path in SOURCES.rglob("*.hpp")))
        self.assertIn("EXPOSE 8090 2379", (helm.ROOT / "Dockerfile").read_text())
        self.assertIn("USER 10001:10001", (helm.ROOT / "Dockerfile").read_text())

    def test_clients_are_served_in_both_address_families(self):
        """Services ask for addresses of both, so members must listen on both."""
        listens = {one["value"] for container in self.containers() for one in container.get("env", []) if one["name"] == "WHITEWATER_LISTEN_CLIENT"}
        self.assertEqual({":2379"}, listens)
        policies = {one["metadata"]["name"]: one["spec"].get("ipFamilyPolicy") for one in self.renders if one["kind"] == "Service"}
        self.assertEqual({"PreferDualStack"}, set(policies.values()), policies)

    def test_queries_name_metrics_that_exist(self):
        exported = metric_names()
        dashboard = json.loads((helm.CHART / "files/dashboard.json").read_text())
        queries = [target["expr"] for panel in dashboard["panels"] for target in panel["targets"]]
        queries += [rule["expr"] for group in rules()["groups"] for rule in group["rules"]]
        variables = [re.match(r"label_values\((\w+)", one["query"]["query"])[1] for one in dashboard["templating"]["list"]
                     if one["type"] == "query"]
        for query in queries:
            with self.subTest(query):
                found = names_in(query)
                self.assertTrue(found)
                self.assertLessEqual(found, exported)
        self.assertLessEqual(set(variables), exported)

    def test_every_value_has_an_effect_and_a_schema(self):
        templates = "".join(path.read_text() for path in helm.CHART.glob("templates/**/*") if path.is_file())
        for path, has_schema in paths(self.values, self.schema):
            with self.subTest(path):
                self.assertTrue(has_schema, "not in values.schema.json")
                is_used = re.search(rf'[."]{re.escape(path.split(".")[-1])}\b', templates)
                # What a probe has beside `enabled` is taken over as it is.
                self.assertTrue(is_used or path.startswith(("probes.", "config.")), "no template uses it")

    def test_pods_are_restricted(self):
        """Pod Security `restricted`, of every pod that the chart makes without values."""
        for document in yaml.safe_load_all(helm.template()):
            spec = (document or {}).get("spec") or {}
            spec = spec.get("template", {}).get("spec", spec)
            for container in spec.get("initContainers", []) + spec.get("containers", []):
                context = {**spec["securityContext"], **container["securityContext"]}
                self.assertTrue(context["runAsNonRoot"])
                self.assertFalse(context["allowPrivilegeEscalation"])
                self.assertEqual(["ALL"], context["capabilities"]["drop"])
                self.assertEqual("RuntimeDefault", context["seccompProfile"]["type"])
                self.assertTrue(context["readOnlyRootFilesystem"])

    def test_chart_names_the_image_of_its_values(self):
        chart = yaml.safe_load((helm.CHART / "Chart.yaml").read_text())
        image = f"{self.values['image']['repository']}:{self.values['image']['tag']}"
        self.assertEqual(image, yaml.safe_load(chart["annotations"]["artifacthub.io/images"])[0]["image"])
        self.assertIn(f"image_name={image} ", (helm.ROOT / "tools/dev/image.sh").read_text())
        self.assertIn(f'whitewater:{chart["appVersion"]}', helm.template("--set-string", "image.tag="))
