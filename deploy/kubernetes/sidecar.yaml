# What sidecars need without the DaemonSet.
# Rendered by deploy/helm/render; do not edit. docs/how-to/operate-in-kubernetes.md shows how to create the secrets and to name the image.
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
    paceline.io/member: "paceline"
  ports:
    - {name: dns, port: 53, targetPort: 8600, protocol: UDP}
    - {name: dns-tcp, port: 53, targetPort: 8600, protocol: TCP}
