# `NAME` stands for the name that `fullnameOverride` describes. values.schema.json rejects unknown keys.

# For a parent chart, whose dependency may have `condition: paceline.enabled`. This chart itself ignores it.
enabled: true
# The name of the DaemonSet, with which all other names begin. With `""`, it is the release's name, followed by `-paceline` unless it contains that word.
fullnameOverride: ""
# Labels for all objects, and for the pods of the agents.
commonLabels: {}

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

ports:
  # The port for gossip, over UDP and TCP. A change splits the cluster until all members have been replaced.
  gossip: 7946
  # The port of the agents' HTTP API. The service `NAME-agent` keeps port 8500.
  http: 8500
  # The port for DNS. The service `NAME-dns` keeps port 53.
  dns: 8600

# The security context of the agents and the sidecars. The defaults pass the Pod Security level `restricted`.
securityContext:
  # The user, who owns the data directory.
  runAsUser: 65532
  # Refuses to run as root.
  runAsNonRoot: true
  # Whether a process may gain privileges.
  allowPrivilegeEscalation: false
  # The agent writes only to its data directory.
  readOnlyRootFilesystem: true
  # The agent needs none.
  capabilities: {drop: [ALL]}
  # The filter for system calls.
  seccompProfile: {type: RuntimeDefault}

agent:
  # Runs one agent on each node, as a DaemonSet.
  enabled: true
  # The folder on each node that keeps the agent's data while its pod is replaced. Two releases in one cluster need different folders.
  # With `""`, the pods pass the Pod Security level `restricted`.
  hostPath: /var/lib/paceline-kubernetes
  # Replaces the agents with pods that delete the data, which includes the gossip key. Set it before `helm uninstall`.
  erase: false
  updateStrategy:
    # `RollingUpdate`, or `OnDelete` to replace the agents by hand.
    type: RollingUpdate
    # How many agents may be away during an upgrade. The agents of nodes that are down count too.
    rollingUpdate: {maxUnavailable: 25%}
  # How long the members keep the services that were registered by HTTP at an agent whose pod is replaced, at most `1m`.
  restartGrace: 45s
  # Uses the nodes' addresses, so that agents outside the cluster can join. The agents then use the three `ports` of each node.
  hostNetwork: false
  # The address blocks of the pods, such as `10.244.0.0/16`. Health checks that are registered through the HTTP API may connect only to these.
  podNetworks: []
  pods:
    # Registers the pods that have the annotation `paceline.io/service`.
    enabled: true
    # Which namespace may register which service, as `NAMESPACE:SERVICE`. Each side may end in `*`.
    allow: ["*:*"]
    # Lets the agents open the readiness gate `paceline.io/registered`. They get the right to change the status of every pod.
    readinessGates: false
  # A secret with `tls.crt`, `tls.key` and `ca.crt`, which turns on HTTPS. The certificate must also be valid for `localhost`.
  tlsSecret: ""
  # More options for the agents only, such as those that name the files of `extraVolumes`.
  extraArgs: []
  # More environment variables (`EnvVar`).
  extraEnv: []
  # More volumes (`Volume`), such as a secret with certificates or with Consul's token.
  extraVolumes: []
  # Where the agent's container gets those volumes (`VolumeMount`).
  extraVolumeMounts: []
  # More labels for the agents' pods.
  podLabels: {}
  # More annotations for the agents' pods, for example to keep the proxy of a service mesh out.
  podAnnotations: {}
  # The priority of the agents. With the default, Kubernetes evicts applications from a full node to make room for the agent.
  priorityClassName: system-node-critical
  resources:
    # The CPU and memory that Kubernetes reserves for an agent.
    requests: {cpu: 50m, memory: 128Mi}
    # The most that an agent may use.
    limits: {memory: 256Mi}
  # The nodes that get an agent.
  nodeSelector: {kubernetes.io/os: linux}
  # Further rules for those nodes (`Affinity`), for example to avoid virtual nodes.
  affinity: {}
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

# Creates the gossip key and the tokens. `helm template` and Argo CD could not keep them, so the chart requires `false` there.
# An upgrade that turns it off deletes them and the ConfigMap `NAME-tokens`, unless they have the annotation `helm.sh/resource-policy=keep`.
createSecrets: true
existingSecrets:
  # With `createSecrets=false`, your secret with the gossip key in `keyring.json`, also in each of `sidecar.namespaces`. The default is `NAME-key`.
  key: ""
  # Your ConfigMap with the hashes of the tokens in `tokens`. The default is `NAME-tokens`.
  tokens: ""
  # Your secret with Prometheus's token in `token`, for the PodMonitor. The default is `NAME-token-prometheus`.
  prometheusToken: ""
# Tokens for the agents' HTTP API, by name. Each has `rights`, and may have a `namespace` for its secret `NAME-token-HOLDER`.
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

prometheusRule:
  # Creates a PrometheusRule with Paceline's alerts, for the Prometheus Operator.
  enabled: false
  # The labels by which your Prometheus selects the PrometheusRule.
  labels: {}
