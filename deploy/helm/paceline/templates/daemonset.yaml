{{- if and .Values.agent.enabled (not .Values.agent.erase) }}
{{- $agent := .Values.agent }}
apiVersion: apps/v1
kind: DaemonSet
{{ include "paceline.metadata" (list . "") }}
spec:
  selector:
    matchLabels:
      {{- include "paceline.agentLabels" . | nindent 6 }}
  # The DNS service routes to a new agent before the next one is replaced.
  minReadySeconds: 2
  updateStrategy:
    rollingUpdate: {maxUnavailable: 1}
  template:
    metadata:
      labels:
        {{- include "paceline.agentLabels" . | nindent 8 }}
        {{- include "paceline.memberLabel" . | nindent 8 }}
      annotations:
        kubectl.kubernetes.io/default-container: paceline
    spec:
      {{- if $agent.pods.enabled }}
      serviceAccountName: {{ quote .Release.Name }}
      {{- else }}
      automountServiceAccountToken: false
      {{- end }}
      {{- if $agent.hostNetwork }}
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      {{- end }}
      enableServiceLinks: false
      priorityClassName: {{ $agent.priorityClassName | quote }}
      nodeSelector: {{ toJson $agent.nodeSelector }}
      tolerations: {{ toJson $agent.tolerations }}
      {{- include "paceline.imagePullSecrets" . | nindent 6 }}
      {{- if $agent.hostPath }}
      initContainers:
        - name: data
          {{- include "paceline.busybox" . | nindent 10 }}
          command: [sh, -c, "mkdir -p -m 700 /var/lib/paceline/data && chown 65532 /var/lib/paceline/data"]
          {{- include "paceline.asRoot" . | nindent 10 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/paceline}
      {{- end }}
      containers:
        - name: paceline
          {{- include "paceline.image" . | nindent 10 }}
          args:
            {{- include "paceline.args" . | nindent 12 }}
            - --node=$(NODE_NAME)
            - --http=:8500
            - --http-tokens=/etc/paceline/tokens/tokens
            # The node's applications outlive this pod: their services stay in the catalog while it is replaced.
            - --skip-leave-on-interrupt=true
            - --restart-grace={{ $agent.restartGrace }}
            {{- range $agent.podNetworks }}
            - --check-allow={{ . }}
            {{- end }}
            {{- if $agent.pods.enabled }}
            - --kubernetes-node=$(NODE_NAME)
            - {{ print "--kubernetes-allow=" (join "," $agent.pods.allow) | quote }}
            {{- end }}
          env:
            - {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
            - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
          ports:
            - {name: gossip, containerPort: 7946, protocol: TCP}
            - {name: gossip-udp, containerPort: 7946, protocol: UDP}
            - {name: http, containerPort: 8500, protocol: TCP}
            - {name: dns, containerPort: 8600, protocol: UDP}
            - {name: dns-tcp, containerPort: 8600, protocol: TCP}
          startupProbe:
            httpGet: {path: /healthz, port: http}
            periodSeconds: 1
            timeoutSeconds: 5
            failureThreshold: 120
          livenessProbe:
            httpGet: {path: /healthz, port: http}
            timeoutSeconds: 5
          # Ready once the agent has the catalog of its cluster.
          readinessProbe:
            httpGet: {path: /readyz, port: http}
            periodSeconds: 2
            timeoutSeconds: 5
          # The agent answers until every node has removed it from the DNS service.
          lifecycle:
            preStop: {sleep: {seconds: 3}}
          resources: {{ toJson $agent.resources }}
          {{- include "paceline.restricted" . | nindent 10 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/paceline}
            - {name: key, mountPath: /etc/paceline/key, readOnly: true}
            - {name: tokens, mountPath: /etc/paceline/tokens, readOnly: true}
      volumes:
        - name: data
          {{- if $agent.hostPath }}
          hostPath: {path: {{ $agent.hostPath | quote }}, type: DirectoryOrCreate}
          {{- else }}
          emptyDir: {}
          {{- end }}
        - name: key
          secret: {secretName: {{ .Release.Name }}-key}
        - name: tokens
          configMap: {name: {{ .Release.Name }}-tokens}
{{- if hasPrefix "system-" $agent.priorityClassName }}
---
# Some clusters, such as GKE's, admit a system priority outside kube-system only under a quota.
apiVersion: v1
kind: ResourceQuota
{{ include "paceline.metadata" (list . "-priority") }}
spec:
  hard: {pods: "10k"}
  scopeSelector:
    matchExpressions:
      - {scopeName: PriorityClass, operator: In, values: [{{ $agent.priorityClassName }}]}
{{- end }}
{{- end }}
