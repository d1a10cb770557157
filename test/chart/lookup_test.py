"""What the chart does where it finds a StatefulSet: an upgrade, with a server that answers for the cluster."""
import json
import unittest

import helm
import yaml

STATEFUL_SET = ("--show-only", "templates/statefulset.yaml")
SETTINGS = ("--show-only", "templates/configmap.yaml")
JOB = ("--show-only", "templates/scale-in.yaml")


def founders_in(text):
    """How many members have to agree to found a cluster, and whether one alone may."""
    options = json.loads(yaml.safe_load(text)["data"]["config.json"])
    return options["bootstrap_expect"], options["bootstrap_single"]


class Upgrades(unittest.TestCase):
    def test_the_count_of_founders_follows_the_members_upwards(self):
        for is_old in (False, True):
            for replicas, had, wanted, expected in ((3, "3", 5, 5), (5, "5", 3, 5), (3, "5", 3, 5), (3, "3", 3, 3), (3, "1", 3, 3)):
                with self.subTest(had=had, wanted=wanted, is_old=is_old), helm.Cluster(replicas, had, is_old=is_old) as cluster:
                    self.assertEqual((expected, False), founders_in(cluster.upgrade(*SETTINGS, "--set", f"replicaCount={wanted}")))

    def test_a_cluster_of_one_may_grow(self):
        """Its pods must not go on with the right to found a cluster alone."""
        for is_old in (False, True):
            with self.subTest(is_old=is_old), helm.Cluster(1, "1", is_old=is_old) as cluster:
                self.assertEqual((1, True), founders_in(cluster.upgrade(*SETTINGS, "--set", "replicaCount=1,bootstrap.single=true")))
                for more in ("", ",bootstrap.expect=1"):
                    values = ("--set", "replicaCount=3,bootstrap.single=true" + more)
                    self.assertEqual((3, False), founders_in(cluster.upgrade(*SETTINGS, *values)))
                    self.assertNotIn("WHITEWATER_BOOTSTRAP", cluster.upgrade(*STATEFUL_SET, *values))

    def test_a_cluster_that_has_shrunk_to_one_is_not_founded_by_one(self):
        with helm.Cluster(1, "3") as cluster:
            shrunk = "replicaCount=1,bootstrap.single=true"
            self.assertEqual((3, False), founders_in(cluster.upgrade(*SETTINGS, "--set", shrunk)))
            with self.assertRaises(helm.Refused) as caught:
                cluster.upgrade("--set", shrunk + ",bootstrap.expect=1")
            for part in ("has had 3 members", "second, empty one", "--set bootstrap.expect=null", "replicaCount=3 founds a new cluster"):
                self.assertIn(part, str(caught.exception))

    def test_growing_restarts_no_member(self):
        with helm.Cluster(3) as cluster:
            sets = [yaml.safe_load(cluster.upgrade(*STATEFUL_SET, "--set", f"replicaCount={count}"))["spec"] for count in (3, 5)]
        self.assertEqual([3, 5], [one["replicas"] for one in sets])
        self.assertEqual(sets[0]["template"], sets[1]["template"])

    def test_without_a_cluster_it_is_the_replicas(self):
        """Rendered so by GitOps tools; those may state a larger one, for a cluster that has shrunk."""
        for values, expected in (("replicaCount=5", 5), ("replicaCount=5,bootstrap.expect=3", 5), ("replicaCount=3,bootstrap.expect=5", 5)):
            with self.subTest(values):
                self.assertEqual((expected, False), founders_in(helm.template(*SETTINGS, "--is-upgrade", "--set", values)))

    def test_a_larger_count_may_be_stated_later(self):
        with helm.Cluster(3) as cluster:
            self.assertEqual((5, False), founders_in(cluster.upgrade(*SETTINGS, "--set", "bootstrap.expect=5")))

    def test_members_leave_before_the_set_shrinks(self):
        with helm.Cluster(5) as cluster:
            job = yaml.safe_load(cluster.upgrade(*JOB))
            container = job["spec"]["template"]["spec"]["containers"][0]
            self.assertEqual("pre-upgrade", job["metadata"]["annotations"]["helm.sh/hook"])
            self.assertEqual(["scale", "--to", "3", "--timeout", "60s"], container["args"])
            endpoints = container["env"][0]["value"].split(",")
            self.assertEqual(5, len(endpoints))
            self.assertEqual("ww-whitewater-4.ww-whitewater-headless.kv.svc:2379", endpoints[4])

    def test_the_job_ends_before_helm_gives_up(self):
        with helm.Cluster(5) as cluster:
            spec = yaml.safe_load(cluster.upgrade(*JOB))["spec"]
        self.assertLess(spec["activeDeadlineSeconds"], 300)
        self.assertIn("ttlSecondsAfterFinished", spec)

    def test_nobody_leaves_otherwise(self):
        for replicas in (3, 2):
            with self.subTest(replicas=replicas), helm.Cluster(replicas) as cluster:
                self.assertNotIn("kind: Job", cluster.upgrade())
        self.assertNotIn("scale-in", helm.template())

    def test_shrinking_below_the_majority_without_the_job_is_refused(self):
        with helm.Cluster(5) as cluster:
            with self.assertRaises(helm.Refused) as caught:
                cluster.upgrade("--set", "replicaCount=2,scaleIn.enabled=false")
            self.assertIn("leaves no majority", str(caught.exception))
            cluster.upgrade("--set", "replicaCount=3,scaleIn.enabled=false")

    def test_another_first_ordinal_leaves_a_majority(self):
        """Who goes by it has no time to leave, so it is no way to remove members either."""
        def upgrade(replicas, start, wanted):
            with helm.Cluster(replicas, spec={"ordinals": {"start": 2}}) as cluster:
                cluster.upgrade(*helm.with_values({"patches.statefulSet": {"spec": {"ordinals": {"start": start}}}, "replicaCount": wanted}))
        for replicas, start, wanted in ((3, 2, 3), (3, 3, 3), (3, 1, 3), (5, 4, 5), (5, 2, 3)):
            with self.subTest(replicas=replicas, start=start, wanted=wanted):
                upgrade(replicas, start, wanted)
        for replicas, start, wanted, most in ((3, 4, 3, 1), (3, 0, 3, 1), (5, 5, 5, 2), (5, 3, 3, 2), (3, 3, 5, 1)):
            with self.subTest(replicas=replicas, start=start, wanted=wanted), self.assertRaises(helm.Refused) as caught:
                upgrade(replicas, start, wanted)
            self.assertIn(f"at most {most} in one upgrade, and replicaCount in another one", str(caught.exception))

    def test_volumes_are_enlarged_by_hand(self):
        with helm.Cluster(3, size="10Gi") as cluster:
            with self.assertRaises(helm.Refused) as caught:
                cluster.upgrade("--set", "persistence.size=20Gi")
            for step in ('patch $claim -p \'{"spec":{"resources":{"requests":{"storage":"20Gi"}}}}\'', "delete statefulset ww-whitewater --cascade=orphan",
                         "and this upgrade again"):
                self.assertIn(step, str(caught.exception))
            self.assertNotIn("bootstrap.expect", str(caught.exception))
            with self.assertRaises(helm.Refused) as caught:
                cluster.upgrade("--set", "persistence.size=9.5Gi")
            self.assertIn("cannot become smaller", str(caught.exception))

    def test_the_log_has_a_volume_from_the_start_or_never(self):
        with helm.Cluster(3, log_size="4Gi") as cluster:
            cluster.upgrade("--set", "persistence.log.enabled=true,persistence.log.size=4Gi")
            for values, reason in (("persistence.log.enabled=false", "was installed with true"),
                                   ("persistence.log.enabled=true,persistence.log.size=8Gi", "| grep /log-)"),
                                   ("persistence.log.enabled=true,persistence.log.size=8Gi,persistence.size=20Gi", "| grep /data-)"),
                                   ("persistence.log.enabled=true,persistence.log.size=4Gi,persistence.storageClass=fast", "with storageClass"),
                                   ("persistence.log.enabled=true,persistence.log.size=2Gi", "the log volumes have 4Gi")):
                with self.subTest(values), self.assertRaises(helm.Refused) as caught:
                    cluster.upgrade("--set", values)
                self.assertIn(reason, str(caught.exception))
        with helm.Cluster(3) as cluster, self.assertRaises(helm.Refused) as caught:
            cluster.upgrade("--set", "persistence.log.enabled=true")
        self.assertIn("was installed with false", str(caught.exception))

    def test_values_of_a_chart_without_a_volume_for_the_log(self):
        """`--reuse-values` keeps what an earlier version of the chart knew."""
        with helm.Cluster(3) as cluster:
            self.assertNotIn("name: log", cluster.upgrade("--set", "persistence.log=null"))

    def test_what_kubernetes_would_refuse_after_members_have_left(self):
        for field, value in (("persistence.accessModes", ["ReadWriteOncePod"]), ("persistence.labels", {"disk": "data"}), ("persistence.annotations", {"a": "b"}),
                             ("nameOverride", "whitewater-b"), ("patches.statefulSet", {"spec": {"podManagementPolicy": "OrderedReady"}}),
                             ("patches.statefulSet", {"spec": {"serviceName": "other"}})):
            for count in (3, 5):
                values = helm.with_values({field: value, "replicaCount": count, "fullnameOverride": "ww-whitewater"})
                with self.subTest(field, count=count), helm.Cluster(5) as cluster, self.assertRaises(helm.Refused) as caught:
                    cluster.upgrade(*values)
                self.assertIn("Kubernetes lets no upgrade change", str(caught.exception))
                self.assertIn(field, str(caught.exception))

    def test_what_the_api_server_adds_is_no_change(self):
        with helm.Cluster(3, claim={"storageClassName": "fast"}) as cluster:
            cluster.upgrade("--set", "persistence.storageClass=fast")

    def test_volumes_grow_in_an_upgrade_of_their_own(self):
        """The steps delete the StatefulSet, and without it nobody would know that members have to leave first."""
        with helm.Cluster(5) as cluster, self.assertRaises(helm.Refused) as caught:
            cluster.upgrade("--set", "replicaCount=3,persistence.size=20Gi")
        self.assertIn("in two upgrades", str(caught.exception))

    def test_one_size_may_be_written_in_several_ways(self):
        for live, wanted in (("10Gi", "10240Mi"), ("1536Mi", "1.5Gi"), ("10G", "10000M"), ("1073741824", "1Gi"), ("1181116006400m", "1.1Gi")):
            with self.subTest(wanted), helm.Cluster(3, size=live) as cluster:
                cluster.upgrade("--set", f"persistence.size={wanted}")


class Notes(unittest.TestCase):
    def notes(self, *arguments, **cluster):
        with helm.Cluster(**cluster) as server:
            return server.notes(*arguments)

    def test_how_to_reach_it(self):
        text = self.notes()
        self.assertIn("ww-whitewater.kv.svc:8090", text)
        self.assertIn("kubectl -n kv exec ww-whitewater-0 -- whitewater doctor", text)

    def test_where_the_image_comes_from(self):
        self.assertIn("whitewater:1 is in no public registry", self.notes())
        self.assertNotIn("ImagePullBackOff", self.notes("--set", "image.registry=registry.example.com"))

    def test_warnings_are_those_in_force(self):
        warnings = {
            "survive no more failures": "replicaCount=4",
            "There are no volumes": "persistence.enabled=false",
            "deletes the data": "persistence.retention.whenDeleted=Delete",
            "may share a node": "podAntiAffinityPreset=none",
            "not spread over zones": "topologySpread.enabled=false",
            "denies io_uring": "seccomp.profile=RuntimeDefault",
            "refuses the pods": "seccomp.profile=Unconfined",
            "no PodDisruptionBudget": "podDisruptionBudget.enabled=false",
            "no NetworkPolicy": "networkPolicy.enabled=false",
            "minReadySeconds is below 10": "minReadySeconds=5",
        }
        calm = self.notes("--set", "podAntiAffinityPreset=hard,seccomp.profile=Localhost,seccomp.localhostProfile=a.json",
                          "--set-json", 'networkPolicy.clients=[{"podSelector":{}}]', "--set", "resources.limits.memory=256Mi")
        self.assertNotIn("WARNINGS", calm)
        self.assertIn("no memory limit", self.notes())
        values = list(warnings.values())
        values.remove("seccomp.profile=Unconfined")
        shown = self.notes("--set", ",".join(values)) + self.notes("--set", "seccomp.profile=Unconfined")
        for warning in warnings:
            with self.subTest(warning):
                self.assertIn(warning, shown)
                self.assertNotIn(warning, calm)

    def test_too_few_members_to_found_a_cluster(self):
        """That may also be an installation over the volumes of a cluster that has shrunk, so it is no refusal."""
        few = ("--set", "replicaCount=3,bootstrap.expect=5")
        self.assertIn("these members wait for 2 more", self.notes(*few))
        self.assertNotIn("wait for", self.notes(*few, replicas=3, expect="5"))

    def test_who_tells_the_members_of_kubectl_scale(self):
        self.assertIn("After `kubectl scale` do it too", self.notes())
        self.assertNotIn("kubectl scale", self.notes("--set", "discovery.mode=kubernetes"))

    def test_who_may_remove_members(self):
        """Without authentication that is everybody who reaches port 2379."""
        limited = ("--set-json", 'networkPolicy.clients=[{"podSelector":{}}]')
        self.assertIn("Set networkPolicy.clients", self.notes())
        self.assertNotIn("no authentication", self.notes(*limited))
        for values in ("service.type=LoadBalancer", "service.type=NodePort", "service.perPod.enabled=true,service.perPod.type=NodePort"):
            with self.subTest(values):
                self.assertIn("takes clients from outside the cluster", self.notes(*limited, "--set", values))

    def test_nodes_of_few_members(self):
        drained = "the cluster does not serve until that member runs elsewhere"
        self.assertNotIn(drained, self.notes())
        for values in ("replicaCount=1,bootstrap.single=true", "replicaCount=2"):
            self.assertIn(drained, self.notes("--set", values))
            self.assertIn("cannot be drained", self.notes("--set", values + ",podDisruptionBudget.maxUnavailable=0"))
            self.assertIn("loses its data", self.notes("--set", values + ",persistence.enabled=false"))

    def test_volumes_of_earlier_members(self):
        claims = ["data-ww-whitewater-4"]
        text = self.notes("--set", "replicaCount=5,rejoinRemoved=false", replicas=3, claims=claims)
        self.assertIn("data-ww-whitewater-4 is", text)
        self.assertNotIn("data-ww-whitewater-3 is", text)
        self.assertNotIn("data-ww-whitewater-4 is", self.notes("--set", "replicaCount=5", replicas=3, claims=claims))
