# An application with its own agent, which it uses at 127.0.0.1 for lookups and registration. As a restartable init
# container the agent is ready before the application starts, and stops after it. The namespace, the secret and the headless service are
# those of daemonset.yaml.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: example
  namespace: paceline
spec:
  replicas: 2
  selector:
    matchLabels: {app.kubernetes.io/name: example}
  template:
    metadata:
      labels:
        app.kubernetes.io/name: example
    spec:
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        fsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
      initContainers:
        - name: secrets
          image: busybox:1.37
          command: ["sh", "-c", "umask 077 && cp /secret/keyring.json /run/paceline/"]
          volumeMounts:
            - {name: secret, mountPath: /secret, readOnly: true}
            - {name: run, mountPath: /run/paceline}
        - name: paceline
          image: paceline:latest
          restartPolicy: Always
          # Without --skip-leave-on-interrupt: the services of this agent end with its pod.
          args: [agent, --key-file=/run/paceline/keyring.json]
          env:
            - name: PACELINE_NODE
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            # Without a port, an IPv6 address needs no brackets.
            - name: PACELINE_BIND
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
            - {name: PACELINE_JOIN, value: paceline.paceline.svc}
          ports:
            - {name: gossip, containerPort: 7946, protocol: TCP}
            - {name: gossip-udp, containerPort: 7946, protocol: UDP}
          # The kubelet cannot reach HTTP on 127.0.0.1, so the probe runs inside the container.
          startupProbe:
            exec: {command: [/opt/paceline/bin/java, -jar, /opt/paceline/lib/paceline.jar, members]}
            periodSeconds: 1
            timeoutSeconds: 10
            failureThreshold: 30
          readinessProbe:
            tcpSocket: {port: gossip}
            periodSeconds: 5
          resources:
            requests: {cpu: 20m, memory: 80Mi}
            limits: {memory: 160Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: run, mountPath: /run/paceline, readOnly: true}
            # For the token that lets 'paceline keys' run in this container, and in no other.
            - {name: tmp, mountPath: /tmp}
      containers:
        - name: application
          image: example:latest
      volumes:
        - name: secret
          secret: {secretName: paceline}
        - name: tmp
          emptyDir: {sizeLimit: 16Mi}
        - name: run
          emptyDir: {medium: Memory, sizeLimit: 1Mi}
