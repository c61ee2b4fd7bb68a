# docs/how-to/operate-in-kubernetes.md is the guide. values.schema.json rejects unknown keys.

# Required: the name and tag under which you pushed the image of deploy/docker/Dockerfile.
image: ""
# A shell, for the data directory on the nodes and for `helm test`.
busyboxImage: busybox:1.37
imagePullPolicy: IfNotPresent
# Names of secrets. Create them in the release's namespace, and in each of sidecar.namespaces.
imagePullSecrets: []

# How long the members remember one that has failed or left, such as the agent of a removed node.
reconnectTimeout: 1h
# More options for the agents and the sidecars, such as --dc=paris or --join=vm1.example.com.
extraArgs: []

# The DaemonSet: one agent on each node.
agent:
  enabled: true
  # The folder on each node that keeps registrations while a pod is replaced. With "", the pods pass Pod Security "restricted".
  # Two releases in one cluster need different folders.
  hostPath: /var/lib/paceline-kubernetes
  # Replaces the agents by pods that empty that folder, which has the gossip key. It is the step before `helm uninstall`.
  erase: false
  # How long the members wait for an agent whose pod is replaced, at most 1m. It includes the pull of the image.
  restartGrace: 45s
  # Use the nodes' addresses, so that agents outside the cluster can join. It takes the ports 7946, 8500 and 8600 of each node.
  hostNetwork: false
  # The pods' address blocks, such as 10.244.0.0/16. Health checks of the HTTP API may connect to these, and to no other address.
  podNetworks: []
  # Registers pods that have the annotation paceline.io/service.
  pods:
    enabled: true
    # Which namespace may register which service, as NAMESPACE:SERVICE. Each side may end in *.
    allow: ["*:*"]
  # An agent preempts applications on a full node.
  priorityClassName: system-node-critical
  resources:
    requests: {cpu: 50m, memory: 128Mi}
    limits: {memory: 256Mi}
  nodeSelector: {kubernetes.io/os: linux}
  # Every node that may run an application needs an agent.
  tolerations: [{operator: Exists}]

# An agent in an application's pod.
sidecar:
  # Each of these namespaces gets the gossip key, and the patch that adds a sidecar. The release's namespace always has both.
  namespaces: []
  resources:
    requests: {cpu: 20m, memory: 96Mi}
    limits: {memory: 192Mi}

dns:
  domain: consul
  # The address of the DNS service, which CoreDNS forwards to. With "", Kubernetes chooses one that lasts until you uninstall.
  # An upgrade cannot change it.
  clusterIP: ""

# Creates the gossip key and the tokens. Turn it off if `helm template` renders the chart, as in Argo CD: it cannot keep them.
# An upgrade that turns it off deletes them, and the ConfigMap RELEASE-tokens, unless they have the annotation helm.sh/resource-policy=keep.
createSecrets: true
# Tokens for the agents' HTTP API. Each is in the secret RELEASE-token-NAME, in the given namespace or else the release's.
tokens:
  application: {rights: read}
  prometheus: {rights: read}
  operator: {rights: operate}
  # cart: {rights: "read,register:cart", namespace: shop}

# Limits who reaches the agents' pods. It does not apply with hostNetwork.
networkPolicy:
  enabled: false
  # Peers (NetworkPolicyPeer) that may gossip, beside the pods of this release.
  gossipFrom: []
  # Peers that may use DNS and HTTP.
  clientsFrom: [{namespaceSelector: {}}]

# For the Prometheus Operator. It scrapes the agents with the token "prometheus".
podMonitor:
  enabled: false
  labels: {}
