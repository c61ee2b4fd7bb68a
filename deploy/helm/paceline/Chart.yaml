apiVersion: v2
name: paceline
description: Peer-to-peer service discovery for pods and for machines outside the cluster, with Consul's DNS names and HTTP API
type: application
version: 0.1.0
appVersion: 0.1.0
# The preStop sleep action and native sidecar containers require this version.
kubeVersion: ">=1.30.0-0"
