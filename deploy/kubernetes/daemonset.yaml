# One agent on each node of the cluster. The agents find each other by the headless service, whose name resolves to all of their pods.
# Applications reach the agent of their own node by the service paceline-agent. It works with IPv4, IPv6 and both.
#
#   kubectl create namespace paceline
#   kubectl label namespace paceline pod-security.kubernetes.io/enforce=privileged   # for hostPath
#   kubectl -n paceline create secret generic paceline \
#     --from-literal=keyring.json='["'"$(openssl rand -base64 32)"'"]'
#   paceline tokengen --file tokens web read,register:web > web.token   # one for each application; see docs/operations.md
#   kubectl -n paceline create configmap paceline-tokens --from-file=tokens
#   kubectl apply -f daemonset.yaml
apiVersion: v1
kind: Service
metadata:
  name: paceline
  namespace: paceline
spec:
  clusterIP: None
  # An agent joins before it is ready.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: paceline
  ports:
    - {name: gossip, port: 7946, protocol: TCP}
    - {name: gossip-udp, port: 7946, protocol: UDP}
---
apiVersion: v1
kind: Service
metadata:
  name: paceline-agent
  namespace: paceline
spec:
  # To the pod on the client's own node only.
  internalTrafficPolicy: Local
  ipFamilyPolicy: PreferDualStack
  selector:
    app.kubernetes.io/name: paceline
  ports:
    - {name: http, port: 8500, targetPort: http, protocol: TCP}
    - {name: dns, port: 53, targetPort: dns, protocol: UDP}
    - {name: dns-tcp, port: 53, targetPort: dns-tcp, protocol: TCP}
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: paceline
  namespace: paceline
  labels:
    app.kubernetes.io/name: paceline
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: paceline
  # Peers learn the new address of an agent before the next one is replaced.
  minReadySeconds: 5
  updateStrategy:
    type: RollingUpdate
    rollingUpdate:
      maxUnavailable: 1
  template:
    metadata:
      labels:
        app.kubernetes.io/name: paceline
    spec:
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 15
      # Run on every node that may run an application.
      tolerations:
        - operator: Exists
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        fsGroup: 65532
        seccompProfile:
          type: RuntimeDefault
      initContainers:
        # A secret volume is group-readable, and the agent rejects such a key file, so make a private copy.
        - name: secrets
          image: busybox:1.37
          command: ["sh", "-c", "umask 077 && cp /secret/keyring.json /run/paceline/"]
          securityContext: &locked
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - {name: secret, mountPath: /secret, readOnly: true}
            - {name: run, mountPath: /run/paceline}
        # The kubelet creates the host directory as root, and fsGroup does not apply to it.
        - name: data
          image: busybox:1.37
          command: ["sh", "-c", "chmod 700 /var/lib/paceline && chown -R 65532:65532 /var/lib/paceline"]
          securityContext:
            runAsNonRoot: false
            runAsUser: 0
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
              add: [CHOWN, DAC_OVERRIDE, FOWNER]
          volumeMounts:
            - {name: data, mountPath: /var/lib/paceline}
      containers:
        - name: paceline
          image: paceline:latest
          args:
            - agent
            - --data-dir=/var/lib/paceline
            # The node's applications outlive this pod: their services stay in the catalog while it is replaced.
            - --skip-leave-on-interrupt=true
            - --key-file=/run/paceline/keyring.json
            - --http-tokens=/etc/paceline/tokens
          env:
            - name: PACELINE_NODE
              valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
            # Without a port, an IPv6 address needs no brackets.
            - name: PACELINE_BIND
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
            # All addresses of the pod, of both families.
            - {name: PACELINE_HTTP, value: ":8500"}
            - {name: PACELINE_DNS, value: ":8600"}
            - {name: PACELINE_JOIN, value: paceline.paceline.svc}
          ports:
            - {name: gossip, containerPort: 7946, protocol: TCP}
            - {name: gossip-udp, containerPort: 7946, protocol: UDP}
            - {name: http, containerPort: 8500, protocol: TCP}
            - {name: dns, containerPort: 8600, protocol: UDP}
            - {name: dns-tcp, containerPort: 8600, protocol: TCP}
          startupProbe:
            httpGet: {path: /healthz, port: http}
            periodSeconds: 1
            failureThreshold: 30
          livenessProbe:
            httpGet: {path: /healthz, port: http}
            periodSeconds: 10
          # Ready once the agent has the catalog of its cluster.
          readinessProbe:
            httpGet: {path: /readyz, port: http}
            periodSeconds: 5
          resources:
            requests: {cpu: 20m, memory: 80Mi}
            limits: {memory: 160Mi}
          securityContext: *locked
          volumeMounts:
            - {name: data, mountPath: /var/lib/paceline}
            - {name: run, mountPath: /run/paceline, readOnly: true}
            - {name: tokens, mountPath: /etc/paceline, readOnly: true}
      volumes:
        # Only hashes. The agents follow changes without a restart.
        - name: tokens
          configMap:
            name: paceline-tokens
        - name: secret
          secret:
            secretName: paceline
        - name: run
          emptyDir: {medium: Memory, sizeLimit: 1Mi}
        # On the node, so that the next pod has the registrations, the known peers and the keys.
        - name: data
          hostPath: {path: /var/lib/paceline, type: DirectoryOrCreate}
