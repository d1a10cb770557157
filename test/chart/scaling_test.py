"""What the chart does about members that others have scaled away, and about a shrink that perhaps nobody meant."""
import json
import unittest

import helm
import yaml


def job_of(cluster, *arguments):
    """The arguments of the Job that removes members, if there is one."""
    for hook in cluster.helm("upgrade", *arguments).get("hooks", []):
        if hook["kind"] == "Job":
            return yaml.safe_load(hook["manifest"])["spec"]["template"]["spec"]["containers"][0]["args"][:3]
    return None


def remembered(cluster, *arguments):
    for one in yaml.safe_load_all(cluster.helm("upgrade", *arguments)["manifest"]):
        if one and one["kind"] == "StatefulSet":
            return json.loads(one["metadata"]["annotations"]["whitewater.io/scale"])
    return None


class ScaledByOthers(unittest.TestCase):
    def test_members_without_a_pod_are_removed_although_the_number_of_pods_is_right(self):
        for about, cluster in (("kubectl scale", {"remembered": {"replicas": 5, "revision": 1}}),
                               ("kubectl scale, up and down again", {"remembered": {"replicas": 3, "revision": 1, "generation": 4}, "generation": 6}),
                               ("helm rollback", {"remembered": {"replicas": 3, "revision": 1}, "revisions": ("superseded", "failed", "deployed")}),
                               ("by an earlier version of the chart", {"expect": "5", "remembered": {}})):
            with self.subTest(about), helm.Cluster(3, **cluster) as server:
                self.assertEqual(["scale", "--to", "3"], job_of(server))
                self.assertEqual(len(cluster.get("revisions", [1])) + 1, remembered(server)["revision"])

    def test_nothing_is_removed_where_nobody_else_has_scaled(self):
        for about, cluster in (("as it was", {}),
                               ("the last upgrade was the last change", {
                                   "remembered": {"replicas": 3, "revision": 1, "generation": 4}, "generation": 5}),
                               ("earlier version", {"remembered": {}})):
            with self.subTest(about), helm.Cluster(3, **cluster) as server:
                self.assertIsNone(job_of(server))

    def test_an_upgrade_may_be_the_cure_for_members_that_are_not_well(self):
        """So it does not wait for them. The next one removes who is left over."""
        with helm.Cluster(3, ready=2, remembered={"replicas": 5, "revision": 1}) as server:
            self.assertIsNone(job_of(server))
            self.assertEqual({"replicas": 3, "revision": 1, "generation": 1}, remembered(server))
            self.assertIn("exec ww-whitewater-0 -- whitewater scale --to 3", server.notes())


class ServerSideApply(unittest.TestCase):
    REPLICAS = {"f:spec": {"f:replicas": {}}}
    HELM = {"manager": "helm4", "operation": "Apply", "fieldsV1": {"f:metadata": {"f:annotations": {"f:whitewater.io/scale": {}}}, **REPLICAS}}
    SCALE = {"manager": "kubectl", "operation": "Update", "subresource": "scale", "fieldsV1": REPLICAS}
    RESTART = {"manager": "kubectl-rollout", "operation": "Update", "fieldsV1": {"f:spec": {"f:template": {}}}}

    def test_a_shrink_that_would_end_in_a_conflict_is_refused_until_its_revision_is_confirmed(self):
        with helm.Cluster(5, managers=(self.HELM, self.SCALE)) as server:
            with self.assertRaisesRegex(helm.Refused, "kubectl has set .* `--force-conflicts --set scaleIn.forcedRevision=2`"):
                server.helm("upgrade", "--set", "scaleIn.forcedRevision=1")
            self.assertEqual(["scale", "--to", "3"], job_of(server, "--set", "scaleIn.forcedRevision=2"))
            self.assertIsNone(job_of(server, "--set", "replicaCount=5"))

    def test_a_shrink_without_a_conflict_needs_no_confirmation(self):
        for managers in ((self.HELM, self.RESTART), ({**self.HELM, "operation": "Update"}, self.SCALE)):
            with self.subTest(managers), helm.Cluster(5, managers=managers) as server:
                self.assertEqual(["scale", "--to", "3"], job_of(server))


class FailedGrowth(unittest.TestCase):
    GROWN = {"replicas": 5, "remembered": {"replicas": 5, "revision": 2, "grownIn": 2}}

    def test_reused_values_take_no_members_away(self):
        for states in (("deployed", "failed"), ("deployed", "failed", "failed")):
            with self.subTest(states), helm.Cluster(5, remembered={"replicas": 5, "revision": len(states), "grownIn": 2}, revisions=states) as server:
                with self.assertRaises(helm.Refused) as caught:
                    server.helm("upgrade", "--reset-then-reuse-values", "--set", "config.log_level=info")
                for part in ("revision 2", "asked for 5 members", "--set replicaCount=5", "--set scaleIn.despiteFailedRevision=2"):
                    self.assertIn(part, str(caught.exception))
                self.assertIsNone(job_of(server, "--set", "replicaCount=5"))
                self.assertEqual(["scale", "--to", "3"], job_of(server, "--set", "scaleIn.despiteFailedRevision=2"))

    def test_a_confirmation_holds_for_one_revision(self):
        with helm.Cluster(**self.GROWN, revisions=("deployed", "failed")) as server, self.assertRaises(helm.Refused):
            server.helm("upgrade", "--set", "scaleIn.despiteFailedRevision=1")

    def test_every_other_shrink_needs_no_word(self):
        for about, cluster in (("the growth has succeeded", {**self.GROWN, "revisions": ("superseded", "deployed")}),
                               ("a later upgrade has succeeded", {**self.GROWN, "revisions": ("superseded", "failed", "deployed")}),
                               ("what failed did not grow", {"replicas": 5, "revisions": ("deployed", "failed")}),
                               ("an earlier version", {"replicas": 5, "remembered": {}, "revisions": ("deployed", "failed")})):
            with self.subTest(about), helm.Cluster(**cluster) as server:
                self.assertEqual(["scale", "--to", "3"], job_of(server))

    def test_what_the_chart_remembers(self):
        with helm.Cluster(3) as server:
            self.assertEqual({"replicas": 5, "revision": 2, "grownIn": 2, "generation": 1}, remembered(server, "--set", "replicaCount=5"))
            self.assertEqual({"replicas": 3, "revision": 2, "generation": 1}, remembered(server))
        with helm.Cluster(**self.GROWN, revisions=("deployed", "failed")) as server:
            self.assertEqual({"replicas": 5, "revision": 3, "grownIn": 2, "generation": 1}, remembered(server, "--set", "replicaCount=5"))
            self.assertEqual({"replicas": 3, "revision": 3, "generation": 1}, remembered(server, "--set", "scaleIn.despiteFailedRevision=2"))


class OldVolumes(unittest.TestCase):
    CLAIMS = [f"{kind}-ww-whitewater-{i}" for kind in ("data", "log") for i in range(5)] + ["data-ww-whitewater-next-9", "data-other-9"]

    def test_too_few_members_for_the_volumes_that_are_there(self):
        with helm.Cluster(claims=self.CLAIMS, revisions=()) as server:
            few = ("--set", "replicaCount=1,bootstrap.single=true")
            with self.assertRaises(helm.Refused) as caught:
                server.helm("install", *few)
            for part in ("volumes of 5 members exist", "Install with replicaCount=5 and shrink then", "--set bootstrap.expect=5", "delete pvc"):
                self.assertIn(part, str(caught.exception))
            server.helm("install", *few, "--set", "bootstrap.expect=5")
            self.assertIn("Volumes of 5 members exist", server.notes(command="install"))
            self.assertNotIn("members exist", server.notes("--set", "replicaCount=5", command="install"))
