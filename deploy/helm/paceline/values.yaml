# The table in docs/reference/kubernetes.md is generated from this file. values.schema.json rejects unknown keys.

# Required. The name and tag under which you pushed the image of `deploy/docker/Dockerfile`.
image: ""
# An image with a shell. It prepares the data directory on the nodes, and runs `helm test`.
busyboxImage: busybox:1.37
# When Kubernetes pulls the two images.
imagePullPolicy: IfNotPresent
# The names of secrets for a private registry. Create them in the release's namespace, and in each of `sidecar.namespaces`.
imagePullSecrets: []

# How long the members remember a member that has failed or left, such as the agent of a removed node.
reconnectTimeout: 1h
# More options for the agents and the sidecars, such as `--dc=paris` or `--join=vm1.example.com`.
extraArgs: []

agent:
  # Runs one agent on each node, as a DaemonSet.
  enabled: true
  # The folder on each node that keeps the agent's data while its pod is replaced. Two releases in one cluster need different folders.
  # With `""`, the pods pass the Pod Security level `restricted`.
  hostPath: /var/lib/paceline-kubernetes
  # Replaces the agents with pods that delete the data, which includes the gossip key. Set it before `helm uninstall`.
  erase: false
  # How long the members wait for an agent whose pod is replaced, at most `1m`. The new image must be pulled within this time.
  restartGrace: 45s
  # Uses the nodes' addresses, so that agents outside the cluster can join. The agents then use the ports 7946, 8500 and 8600 of each node.
  hostNetwork: false
  # The address blocks of the pods, such as `10.244.0.0/16`. Health checks that are registered through the HTTP API may connect only to these.
  podNetworks: []
  pods:
    # Registers the pods that have the annotation `paceline.io/service`.
    enabled: true
    # Which namespace may register which service, as `NAMESPACE:SERVICE`. Each side may end in `*`.
    allow: ["*:*"]
  # The priority of the agents. With the default, Kubernetes evicts applications from a full node to make room for the agent.
  priorityClassName: system-node-critical
  resources:
    # The CPU and memory that Kubernetes reserves for an agent.
    requests: {cpu: 50m, memory: 128Mi}
    # The most that an agent may use.
    limits: {memory: 256Mi}
  # The nodes that get an agent.
  nodeSelector: {kubernetes.io/os: linux}
  # The taints that the agents tolerate. Every node that may run an application needs an agent.
  tolerations: [{operator: Exists}]

sidecar:
  # The namespaces in which pods may have a sidecar. Each gets the gossip key and the patch. The release's namespace always has both.
  namespaces: []
  resources:
    # The CPU and memory that Kubernetes reserves for a sidecar.
    requests: {cpu: 20m, memory: 96Mi}
    # The most that a sidecar may use.
    limits: {memory: 192Mi}

dns:
  # The domain of the services' names, such as `consul` in `web.service.consul`.
  domain: consul
  # The address of the DNS service, to which CoreDNS forwards. An upgrade cannot change it.
  # With `""`, Kubernetes chooses an address, which lasts until you uninstall.
  clusterIP: ""

# Creates the gossip key and the tokens. Turn it off if `helm template` renders the chart, as in Argo CD, because that command cannot keep them.
# An upgrade that turns it off deletes them and the ConfigMap `RELEASE-tokens`, unless they have the annotation `helm.sh/resource-policy=keep`.
createSecrets: true
# Tokens for the agents' HTTP API, by name. Each has `rights`, and may have a `namespace` for its secret `RELEASE-token-NAME`.
# The default is the release's namespace. An example is `cart: {rights: "read,register:cart", namespace: shop}`.
tokens:
  # For applications that only look services up.
  application: {rights: read}
  # For Prometheus.
  prometheus: {rights: read}
  # For operators. It allows everything.
  operator: {rights: operate}

networkPolicy:
  # Creates a NetworkPolicy for the agents' pods. It has no effect with `agent.hostNetwork`.
  enabled: false
  # The sources (`NetworkPolicyPeer`) that may gossip with the agents, besides the pods of this release.
  gossipFrom: []
  # The sources that may use DNS and HTTP.
  clientsFrom: [{namespaceSelector: {}}]

podMonitor:
  # Creates a PodMonitor for the Prometheus Operator. It scrapes the agents with the token `prometheus`.
  enabled: false
  # The labels by which your Prometheus selects the PodMonitor.
  labels: {}
