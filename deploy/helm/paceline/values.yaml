# In these comments, `NAME` is the name described under `fullnameOverride`. values.schema.json rejects unknown keys.

# Lets a parent chart use `condition: paceline.enabled`. This chart itself ignores the value.
enabled: true
# The DaemonSet name, which prefixes all other names. Defaults to the release name, plus `-paceline` unless it already contains that word.
fullnameOverride: ""
# Labels to add to all objects and to the agent pods.
commonLabels: {}

# Required. The name and tag of the image that you built from `deploy/docker/Dockerfile` and pushed.
image: ""
# An image with a shell. It prepares the data directory on the nodes, and runs `helm test`.
busyboxImage: busybox:1.38
# The pull policy for both images.
imagePullPolicy: IfNotPresent
# Pull secrets for a private registry. Create them in the release namespace and in each of `sidecar.namespaces`.
imagePullSecrets: []

# How long a member that has failed or left, such as the agent on a removed node, stays in the member list.
reconnectTimeout: 1h
# Extra flags for the agents and sidecars, such as `--dc=paris` or `--join=vm1.example.com`.
extraArgs: []

ports:
  # The gossip port (UDP and TCP). Changing it partitions the cluster until all members have been replaced.
  gossip: 7946
  # The HTTP API port. The `NAME-agent` Service always uses port 8500.
  http: 8500
  # The DNS port. The `NAME-dns` Service always uses port 53.
  dns: 8600

# The security context for the agents and sidecars. The defaults meet the `restricted` Pod Security Standard.
securityContext:
  # The user ID that runs the agent and owns the data directory.
  runAsUser: 65532
  # Refuses to run as root.
  runAsNonRoot: true
  # Whether a process may gain privileges.
  allowPrivilegeEscalation: false
  # The agent writes only to its data directory and to `/tmp`, which are volumes.
  readOnlyRootFilesystem: true
  # The agent does not need any Linux capabilities.
  capabilities: {drop: [ALL]}
  # The seccomp profile, which filters system calls.
  seccompProfile: {type: RuntimeDefault}

agent:
  # Runs one agent on each node, as a DaemonSet.
  enabled: true
  # The directory on each node that preserves the agent's data when its pod is replaced. Each release in a cluster needs its own.
  # Set it to `""` to meet the `restricted` Pod Security Standard.
  hostPath: /var/lib/paceline-kubernetes
  # Replaces the agents with pods that delete the data, which includes the gossip key. Set it before `helm uninstall`.
  erase: false
  updateStrategy:
    # `RollingUpdate`, or `OnDelete` to replace the agents by hand.
    type: RollingUpdate
    # How many agents may be unavailable during an upgrade, including those on nodes that are down.
    rollingUpdate: {maxUnavailable: 25%}
  # How long services registered over HTTP stay in the catalog while their agent's pod is replaced. The maximum is `1m`.
  restartGrace: 45s
  # Uses the host network, so that agents outside the cluster can join. The agents then bind all three `ports` on each node.
  hostNetwork: false
  # The pod CIDR ranges, such as `10.244.0.0/16`. Health checks registered through the HTTP API may connect only to these.
  podNetworks: []
  # A secret with `tls.crt`, `tls.key` and `ca.crt`, which turns on HTTPS. The certificate must also be valid for `localhost`.
  tlsSecret: ""
  # Extra flags for the agents but not the sidecars, such as paths to files in `extraVolumes`.
  extraArgs: []
  # Extra environment variables (`EnvVar`).
  extraEnv: []
  # Extra volumes (`Volume`), such as a Secret with certificates or Consul tokens. With Consul's ACLs, DNS needs `--consul-default-token-file`.
  extraVolumes: []
  # Extra volume mounts (`VolumeMount`) for the agent container.
  extraVolumeMounts: []
  # Extra labels for the agent pods.
  podLabels: {}
  # Extra annotations for the agent pods, for example to disable service mesh proxy injection.
  podAnnotations: {}
  # The priority of the agents. With the default, Kubernetes evicts applications from a full node to make room for the agent.
  priorityClassName: system-node-critical
  resources:
    # The CPU and memory that Kubernetes reserves for an agent.
    requests: {cpu: 50m, memory: 128Mi}
    # The resource limits for an agent.
    limits: {memory: 256Mi}
  # Selects the nodes that run an agent.
  nodeSelector: {kubernetes.io/os: linux}
  # Affinity rules (`Affinity`) for the agent pods, for example to avoid virtual nodes.
  affinity: {}
  # The taints that the agents tolerate. Every node that may run an application needs an agent.
  tolerations: [{operator: Exists}]

sidecar:
  # The namespaces in which pods may have a sidecar. Each gets the gossip key and the patch. The release's namespace always has both.
  namespaces: []
  resources:
    # The CPU and memory that Kubernetes reserves for a sidecar.
    requests: {cpu: 20m, memory: 96Mi}
    # The resource limits for a sidecar.
    limits: {memory: 192Mi}

dns:
  # The DNS domain for service names, such as `consul` in `web.service.consul`.
  domain: consul
  # The cluster IP of the DNS Service that CoreDNS forwards to. It cannot be changed in an upgrade.
  # If empty, Kubernetes assigns an address, which stays the same until you uninstall.
  clusterIP: ""

# Generates the gossip key and tokens. Must be `false` with `helm template` and Argo CD, which would regenerate them on every render.
# Turning it off in an upgrade deletes them and the `NAME-tokens` ConfigMap, unless they are annotated with `helm.sh/resource-policy=keep`.
createSecrets: true
existingSecrets:
  # With `createSecrets=false`, the Secret that holds the gossip key in `keyring.json`. It must also exist in each of `sidecar.namespaces`. Defaults to `NAME-key`.
  key: ""
  # The ConfigMap that holds the token hashes under the `tokens` key. Defaults to `NAME-tokens`.
  tokens: ""
  # The Secret that holds the PodMonitor's token under the `token` key. Defaults to `NAME-token-prometheus`.
  prometheusToken: ""
# HTTP API tokens, by name. Each has `rights` (its permissions) and an optional `namespace` for its `NAME-token-HOLDER` Secret,
# which defaults to the release namespace. For example: `cart: {rights: "read,register:cart", namespace: shop}`.
tokens:
  # A read-only token for applications that look up services.
  application: {rights: read}
  # A read-only token that Prometheus uses to scrape metrics.
  prometheus: {rights: read}
  # A token with full access, for operators.
  operator: {rights: operate}

networkPolicy:
  # Creates a NetworkPolicy for the agents' pods. It has no effect with `agent.hostNetwork`.
  enabled: false
  # The sources (`NetworkPolicyPeer`) that may gossip with the agents, besides the pods of this release.
  gossipFrom: []
  # The sources that may use DNS and HTTP.
  clientsFrom: [{namespaceSelector: {}}]

podMonitor:
  # Creates a PodMonitor for the Prometheus Operator. It scrapes the agents with the `prometheus` token.
  enabled: false
  # The labels that your Prometheus uses to select the PodMonitor.
  labels: {}

prometheusRule:
  # Creates a PrometheusRule with Paceline's alerts, for the Prometheus Operator.
  enabled: false
  # The labels that your Prometheus uses to select the PrometheusRule.
  labels: {}
