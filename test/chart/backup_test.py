"""The backup's Deployment and the restore's Job."""
import unittest

import helm
import yaml


def objects(values):
    documents = yaml.safe_load_all(helm.template(*helm.with_values(values)))
    return {(one["kind"], one["metadata"]["labels"]["app.kubernetes.io/component"]): one for one in documents if one}


def pod_of(one):
    return one["spec"]["template"]["spec"]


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


class Restore(unittest.TestCase):
    def test_other_values_make_another_job(self):
        """Kubernetes refuses to change one."""
        variants = ({}, {}, {"restore.revision": 5}, {"replicaCount": 5}, {"image.tag": "2"})
        names = [objects({"restore.from": "/backup", **more})["Job", "restore"]["metadata"]["name"] for more in variants]
        self.assertEqual(names[0], names[1])
        self.assertEqual(4, len(set(names)))
        self.assertLessEqual(len(objects({"restore.from": "/backup", "fullnameOverride": "a" * 52})["Job", "restore"]["metadata"]["name"]), 63)

    def test_members_mount_no_backup(self):
        pod = pod_of(objects({"restore.from": "/backup"})["StatefulSet", "member"])
        self.assertIn({"name": "WHITEWATER_AWAIT_RESTORE", "value": "true"}, pod["containers"][0]["env"])
        self.assertNotIn("backup", [volume["name"] for volume in pod["volumes"]])

    def test_from_a_bucket(self):
        for source, command in (("s3:a/b", ["copy", "s3:a/b", "/backup"]), ("s3:a/etcd.db", ["copyto", "s3:a/etcd.db", "/backup/snapshot.db"])):
            pod = pod_of(objects({"restore.from": source, "backup.enabled": True})["Job", "restore"])
            self.assertEqual(["rclone", *command], pod["initContainers"][0]["command"])
            self.assertEqual(command[-1], pod["containers"][0]["args"][2])
            self.assertNotIn("affinity", pod)
