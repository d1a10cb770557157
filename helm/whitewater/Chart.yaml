apiVersion: v2
name: whitewater
description: A replicated, linearizable key-value store that forms its own cluster
type: application
version: 1.15.1
appVersion: "1.15.1"
kubeVersion: ">=1.20.0-0"
keywords: [key-value store, raft, consensus, etcd, database]
# src/ui/icon.svg
icon: data:image/svg+xml;base64,PHN2ZyB4bWxucz0iaHR0cDovL3d3dy53My5vcmcvMjAwMC9zdmciIHZpZXdCb3g9IjAgMCAzMiAzMiI+CjxyZWN0IHdpZHRoPSIzMiIgaGVpZ2h0PSIzMiIgcng9IjciIGZpbGw9IiMwYjYyYjgiLz4KPHBhdGggZD0iTTUgMTJxNS41LTYgMTEgMHQxMSAwTTUgMjFxNS41LTYgMTEgMHQxMSAwIiBmaWxsPSJub25lIiBzdHJva2U9IiNmZmYiIHN0cm9rZS13aWR0aD0iMyIgc3Ryb2tlLWxpbmVjYXA9InJvdW5kIi8+Cjwvc3ZnPgo=
annotations:
  artifacthub.io/category: database
  artifacthub.io/license: Apache-2.0
  artifacthub.io/operator: "false"
  artifacthub.io/containsSecurityUpdates: "false"
  artifacthub.io/images: |
    - name: whitewater
      image: whitewater:1
