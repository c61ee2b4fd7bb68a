# An agent on each node.
# Rendered by deploy/helm/render; do not edit. docs/how-to/operate-in-kubernetes.md shows how to create the secrets and to name the image.
---
# Some clusters, such as GKE's, admit a system priority outside kube-system only under a quota.
apiVersion: v1
kind: ResourceQuota
metadata:
  name: "paceline-priority"
  namespace: "paceline"
  labels:
    app.kubernetes.io/name: paceline
    app.kubernetes.io/instance: "paceline"
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: paceline-0.1.0
spec:
  hard: {pods: "10k"}
  scopeSelector:
    matchExpressions:
      - {scopeName: PriorityClass, operator: In, values: [system-node-critical]}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: "paceline"
  namespace: "paceline"
  labels:
    app.kubernetes.io/name: paceline
    app.kubernetes.io/instance: "paceline"
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: paceline-0.1.0
---
# A strategic merge patch that adds an agent to the pods of a Deployment, StatefulSet or DaemonSet.
apiVersion: v1
kind: ConfigMap
metadata:
  name: paceline-sidecar
  namespace: "paceline"
  labels:
    app.kubernetes.io/name: paceline
    app.kubernetes.io/instance: "paceline"
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: paceline-0.1.0
data:
  patch: |
    spec:
      template:
        metadata:
          labels:
            paceline.io/member: "paceline"
        spec:
          initContainers:
            - name: paceline
              image: "IMAGE"
              imagePullPolicy: IfNotPresent
              # It starts before the application, and stops after it.
              restartPolicy: Always
              args:
                - agent
                - "--bind=[$(POD_IP)]:7946"
                - --join=paceline-seeds.paceline.svc:7946
                - --key-file=/etc/paceline/key/keyring.json
                - --data-dir=/var/lib/paceline/data
                - --dns=:8600
                - --dns-domain=consul
                - --reconnect-timeout=1h
                - --node=$(POD_NAME).$(POD_NAMESPACE)
                # HTTP is on 127.0.0.1, for this pod only.
                - --http-anonymous=read,register:*
              env:
                - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
                - {name: POD_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
                - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
              # The kubelet cannot reach 127.0.0.1. A lookup of any name fails until the agent has the catalog.
              startupProbe:
                exec: {command: [paceline, services, none]}
                initialDelaySeconds: 1
                periodSeconds: 2
                timeoutSeconds: 20
                failureThreshold: 60
              # Runs as soon as the pod terminates, while the application still serves. The drain ends with this agent.
              lifecycle:
                preStop: {exec: {command: [paceline, drain, --all, --stop-time=24h]}}
              resources: {"limits":{"memory":"192Mi"},"requests":{"cpu":"20m","memory":"96Mi"}}
              securityContext: {"allowPrivilegeEscalation":false,"capabilities":{"drop":["ALL"]},"readOnlyRootFilesystem":true,"runAsNonRoot":true,"runAsUser":65532,"seccompProfile":{"type":"RuntimeDefault"}}
              volumeMounts:
                - {name: paceline-data, mountPath: /var/lib/paceline}
                - {name: paceline-key, mountPath: /etc/paceline/key, readOnly: true}
          volumes:
            # Keeps the registrations when the agent's container restarts.
            - {name: paceline-data, emptyDir: {}}
            - {name: paceline-key, secret: {secretName: "paceline-key"}}
---
# An agent reads the pods of its node and of those whose agents are away, and reports invalid annotations.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: "paceline:paceline"
  labels:
    app.kubernetes.io/name: paceline
    app.kubernetes.io/instance: "paceline"
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: paceline-0.1.0
rules:
  - {apiGroups: [""], resources: [pods], verbs: [list, watch]}
  - {apiGroups: [""], resources: [nodes], verbs: [get]}
  - {apiGroups: [""], resources: [events], verbs: [create]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: "paceline:paceline"
  labels:
    app.kubernetes.io/name: paceline
    app.kubernetes.io/instance: "paceline"
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: paceline-0.1.0
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "paceline:paceline"}
subjects:
  - {kind: ServiceAccount, name: "paceline", namespace: "paceline"}
---
# The members find each other by this name. They join before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: "paceline-seeds"
  namespace: "paceline"
  labels:
    app.kubernetes.io/name: paceline
    app.kubernetes.io/instance: "paceline"
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: paceline-0.1.0
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    paceline.io/member: "paceline"
  ports:
    - {name: gossip, port: 7946, protocol: TCP}
---
# DNS for the whole cluster, from any member that is ready.
apiVersion: v1
kind: Service
metadata:
  name: "paceline-dns"
  namespace: "paceline"
  labels:
    app.kubernetes.io/name: paceline
    app.kubernetes.io/instance: "paceline"
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: paceline-0.1.0
spec:
  ipFamilyPolicy: PreferDualStack
  selector:
    app.kubernetes.io/name: paceline
    app.kubernetes.io/instance: "paceline"
    app.kubernetes.io/component: agent
  ports:
    - {name: dns, port: 53, targetPort: 8600, protocol: UDP}
    - {name: dns-tcp, port: 53, targetPort: 8600, protocol: TCP}
---
# The HTTP API of the agent on the client's own node, which owns the client's registrations.
apiVersion: v1
kind: Service
metadata:
  name: "paceline-agent"
  namespace: "paceline"
  labels:
    app.kubernetes.io/name: paceline
    app.kubernetes.io/instance: "paceline"
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: paceline-0.1.0
spec:
  internalTrafficPolicy: Local
  ipFamilyPolicy: PreferDualStack
  selector:
    app.kubernetes.io/name: paceline
    app.kubernetes.io/instance: "paceline"
    app.kubernetes.io/component: agent
  ports:
    - {name: http, port: 8500, targetPort: http, protocol: TCP}
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: "paceline"
  namespace: "paceline"
  labels:
    app.kubernetes.io/name: paceline
    app.kubernetes.io/instance: "paceline"
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: paceline-0.1.0
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: paceline
      app.kubernetes.io/instance: "paceline"
      app.kubernetes.io/component: agent
  # The DNS service routes to a new agent before the next one is replaced.
  minReadySeconds: 2
  updateStrategy:
    rollingUpdate:
      maxUnavailable: 25%
    type: RollingUpdate
  template:
    metadata:
      labels:
        app.kubernetes.io/name: paceline
        app.kubernetes.io/instance: "paceline"
        app.kubernetes.io/component: agent
        paceline.io/member: "paceline"
      annotations:
        kubectl.kubernetes.io/default-container: paceline
    spec:
      serviceAccountName: "paceline"
      enableServiceLinks: false
      priorityClassName: "system-node-critical"
      nodeSelector: {"kubernetes.io/os":"linux"}
      affinity: {}
      tolerations: [{"operator":"Exists"}]
      imagePullSecrets: []
      initContainers:
        - name: data
          image: "busybox:1.37"
          imagePullPolicy: IfNotPresent
          resources: {"limits":{"memory":"256Mi"},"requests":{"cpu":"50m","memory":"128Mi"}}
          command: [sh, -c, "mkdir -p -m 700 /var/lib/paceline/data && chown -Rh 65532 /var/lib/paceline/data"]
          securityContext:
            runAsUser: 0
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL], add: [CHOWN, DAC_OVERRIDE, FOWNER]}
            seccompProfile: {type: RuntimeDefault}
          volumeMounts:
            - {name: data, mountPath: /var/lib/paceline}
      containers:
        - name: paceline
          image: "IMAGE"
          imagePullPolicy: IfNotPresent
          args:
            - agent
            - "--bind=[$(POD_IP)]:7946"
            - --join=paceline-seeds.paceline.svc:7946
            - --key-file=/etc/paceline/key/keyring.json
            - --data-dir=/var/lib/paceline/data
            - --dns=:8600
            - --dns-domain=consul
            - --reconnect-timeout=1h
            - --node=$(NODE_NAME)
            - --http=:8500
            - --http-tokens=/etc/paceline/tokens/tokens
            # The node's applications outlive this pod: their services stay in the catalog while it is replaced.
            - --skip-leave-on-interrupt=true
            - --restart-grace=45s
            - --kubernetes-node=$(NODE_NAME)
            - "--kubernetes-allow=*:*"
          env:
            - {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
            - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
            # For the commands that operators run in this pod.
            - {name: PACELINE_HTTP_ADDR, value: "127.0.0.1:8500"}
          ports:
            - {name: gossip, containerPort: 7946, protocol: TCP}
            - {name: gossip-udp, containerPort: 7946, protocol: UDP}
            - {name: http, containerPort: 8500, protocol: TCP}
            - {name: dns, containerPort: 8600, protocol: UDP}
            - {name: dns-tcp, containerPort: 8600, protocol: TCP}
          startupProbe:
            httpGet: {path: /healthz, port: http, scheme: HTTP}
            periodSeconds: 1
            timeoutSeconds: 5
            failureThreshold: 120
          livenessProbe:
            httpGet: {path: /healthz, port: http, scheme: HTTP}
            timeoutSeconds: 5
          # Ready once the agent has the catalog of its cluster, and has registered the pods of its node.
          readinessProbe:
            httpGet: {path: /readyz, port: http, scheme: HTTP}
            periodSeconds: 2
            timeoutSeconds: 5
          # The agent answers until every node has removed it from the DNS service.
          lifecycle:
            preStop: {sleep: {seconds: 3}}
          resources: {"limits":{"memory":"256Mi"},"requests":{"cpu":"50m","memory":"128Mi"}}
          securityContext: {"allowPrivilegeEscalation":false,"capabilities":{"drop":["ALL"]},"readOnlyRootFilesystem":true,"runAsNonRoot":true,"runAsUser":65532,"seccompProfile":{"type":"RuntimeDefault"}}
          volumeMounts:
            - {name: data, mountPath: /var/lib/paceline}
            - {name: key, mountPath: /etc/paceline/key, readOnly: true}
            - {name: tokens, mountPath: /etc/paceline/tokens, readOnly: true}
      volumes:
        - name: data
          hostPath: {path: "/var/lib/paceline-kubernetes", type: DirectoryOrCreate}
        - name: key
          secret: {secretName: "paceline-key"}
        - name: tokens
          configMap: {name: "paceline-tokens"}
