apiVersion: v2
name: whitewater
description: A replicated, linearizable key-value store that forms its own cluster
type: application
version: 0.4.0
appVersion: "0.1.0"
kubeVersion: ">=1.20.0-0"
keywords: [key-value store, raft, consensus, etcd, database]
annotations:
  artifacthub.io/category: database
  artifacthub.io/license: Apache-2.0
  artifacthub.io/prerelease: "true"
  artifacthub.io/containsSecurityUpdates: "false"
  artifacthub.io/images: |
    - name: whitewater
      image: whitewater:1
  artifacthub.io/changes: |
    - kind: added
      description: A continuous backup, and a restore to any of its revisions
