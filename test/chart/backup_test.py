"""The backup's Deployment and the restore's Job."""
import re
import unittest

import helm
import yaml


def objects(values):
    documents = yaml.safe_load_all(helm.template(*helm.with_values(values)))
    return {(one["kind"], one["metadata"]["labels"]["app.kubernetes.io/component"]): one for one in documents if one}


def pod_of(one):
    return one["spec"]["template"]["spec"]


def variable(pod, name):
    return next(one for one in pod["containers"][0]["env"] if one["name"] == name)["valueFrom"]["configMapKeyRef"]


class Backup(unittest.TestCase):
    def test_no_member_restarts_for_it(self):
        self.assertEqual(objects({})["StatefulSet", "member"], objects({"backup.enabled": True})["StatefulSet", "member"])

    def test_its_volume_outlasts_the_release(self):
        claim = objects({"backup.enabled": True})["PersistentVolumeClaim", "backup"]
        self.assertEqual("keep", claim["metadata"]["annotations"]["helm.sh/resource-policy"])
        own = objects({"backup.enabled": True, "backup.persistence.existingClaim": "mine"})
        self.assertNotIn(("PersistentVolumeClaim", "backup"), own)
        self.assertEqual({"claimName": "mine"}, pod_of(own["Deployment", "backup"])["volumes"][0]["persistentVolumeClaim"])

    def test_with_the_values_of_an_earlier_chart(self):
        """--reuse-values leaves out every default."""
        found = objects({"backup": {"enabled": True, "keep": None, "fullEvery": None, "persistence": None, "rclone": None}, "restore": None})
        self.assertLessEqual({"--keep=3d", "--full-every=1d"}, set(pod_of(found["Deployment", "backup"])["containers"][0]["args"]))

    def test_the_alert_also_fires_for_a_backup_that_has_never_reported(self):
        for is_enabled, earliest in ((True, ">= 0)"), (False, ">= 1)")):
            rules = objects({"backup.enabled": is_enabled, "metrics.prometheusRule.enabled": True})["PrometheusRule", "monitoring"]
            self.assertIn(earliest, next(one["expr"] for one in rules["spec"]["groups"][0]["rules"] if one["alert"] == "WhitewaterBackupTooOld"))

    def test_members_wait_for_a_restore_only_where_one_can_come(self):
        for values, wanted in (({}, None), ({"backup.enabled": True}, "true"), ({"restore.from": "s3:a/b"}, "true")):
            found = objects(values)
            source = variable(pod_of(found["StatefulSet", "member"]), "WHITEWATER_AWAIT_RESTORE")
            self.assertEqual(found["ConfigMap", "member"]["metadata"]["name"], source["name"])
            self.assertTrue(source["optional"])
            self.assertEqual(wanted, found["ConfigMap", "member"]["data"].get(source["key"]))

    def test_its_pod_lets_a_first_installation_form(self):
        def first(**more):
            return pod_of(objects({"backup.enabled": True, **more})["Deployment", "backup"]).get("initContainers", [])
        self.assertEqual([["start-empty", "--unless-backup=/backup"]], [one["args"] for one in first()])
        look, start = first(**{"backup.rclone.remote": "s3:a/b"})
        self.assertEqual("s3:a/b", look["command"][-1])
        self.assertEqual(["start-empty", "--unless-backup=/backup", "--unless-backup=/bucket"], start["args"])
        self.assertEqual([], first(**{"restore.from": "s3:a/etcd.db"}), "an empty cluster would come before the restore")

    def test_notes(self):
        with helm.Cluster(3, claims=["ww-whitewater-backup"]) as server:
            self.assertIn("THE BACKUP IS OFF", server.notes())
            notes = server.notes("--set", "backup.enabled=true,restore.from=/backup,restore.revision=1000000632")
            for text in ("snapshot restore /backup --into-members", "start-empty", "from /backup, revision 1000000632,", "act once"):
                self.assertIn(text, notes)
            self.assertNotIn("IS OFF", notes)
            server.add("configmaps", {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "ww-whitewater-restore-done"}})
            self.assertIn("have been used", server.notes("--set", "restore.from=/backup"))

    def test_no_documented_upgrade_turns_it_off(self):
        """It is kept in the file of values, so each upgrade names that file or reuses all values."""
        for page in (helm.CHART / "README.md", helm.ROOT / "README.md", *(helm.ROOT / "docs").rglob("*.md")):
            for command in re.findall(r"helm upgrade (?:--install )?(?:ww|RELEASE) [^`\n]*", page.read_text()):
                self.assertRegex(command, "--values|--reuse-values", page)
                self.assertNotRegex(command, "--set.*backup[.]", page)


class Restore(unittest.TestCase):
    def test_other_values_make_another_job(self):
        """Kubernetes refuses to change one."""
        variants = ({}, {}, {"restore.revision": 5}, {"replicaCount": 5}, {"image.tag": "2"})
        names = [objects({"restore.from": "/backup", **more})["Job", "restore"]["metadata"]["name"] for more in variants]
        self.assertEqual(names[0], names[1])
        self.assertEqual(4, len(set(names)))
        self.assertLessEqual(len(objects({"restore.from": "/backup", "fullnameOverride": "a" * 52})["Job", "restore"]["metadata"]["name"]), 63)

    def test_no_member_restarts_for_it(self):
        self.assertEqual(objects({})["StatefulSet", "member"], objects({"restore.from": "/backup"})["StatefulSet", "member"])

    def test_the_job_records_its_run_and_reads_the_record(self):
        """Without a cluster at render time, as under Argo CD."""
        found = objects({"restore.from": "/backup", "restore.cluster": "00000000000000e1", "restore.replaces": "00000000000000e2"})
        owner, pod = found["ConfigMap", "restore"]["metadata"]["name"], pod_of(found["Job", "restore"])
        self.assertEqual(["restore-once", owner, "--replaces=00000000000000e2", "--", "snapshot"], pod["containers"][0]["args"][:5])
        self.assertIn("--cluster=00000000000000e1", pod["containers"][0]["args"])
        self.assertEqual({"name": f"{owner}-done", "key": "restore", "optional": True}, variable(pod, "RESTORE_DONE"))
        self.assertEqual(pod["serviceAccountName"], found["RoleBinding", "restore"]["subjects"][0]["name"])

    def test_the_record_stays_until_the_last_value_is_gone(self):
        self.assertIn(("ConfigMap", "restore"), objects({"restore.keepRevisions": True}))
        self.assertNotIn(("ConfigMap", "restore"), objects({"backup.enabled": True}))

    def test_members_mount_no_backup(self):
        pod = pod_of(objects({"restore.from": "/backup"})["StatefulSet", "member"])
        self.assertNotIn("backup", [volume["name"] for volume in pod["volumes"]])

    def test_from_a_bucket(self):
        for source, command in (("s3:a/b", ["copy", "s3:a/b", "/backup"]), ("s3:a/etcd.db", ["copyto", "s3:a/etcd.db", "/backup/snapshot.db"])):
            pod = pod_of(objects({"restore.from": source, "backup.enabled": True})["Job", "restore"])
            self.assertEqual(["rclone", *command], pod["initContainers"][0]["command"])
            self.assertEqual(command[-1], pod["containers"][0]["args"][5])
            self.assertNotIn("affinity", pod)
