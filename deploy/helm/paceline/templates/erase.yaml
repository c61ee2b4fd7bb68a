{{- if and .Values.agent.enabled .Values.agent.erase }}
# This DaemonSet replaces the agent DaemonSet of the same name, so each pod starts only after the node's agent has stopped.
apiVersion: apps/v1
kind: DaemonSet
{{ include "paceline.metadata" (list . "") }}
spec:
  selector:
    matchLabels:
      {{- include "paceline.agentLabels" . | nindent 6 }}
  updateStrategy:
    rollingUpdate: {maxUnavailable: 100%}
  template:
    metadata:
      labels:
        {{- include "paceline.agentLabels" . | nindent 8 }}
        {{- include "paceline.podMetadata" . | replace "\n" "\n      " }}
    spec:
      automountServiceAccountToken: false
      {{- include "paceline.placement" . | nindent 6 }}
      {{- include "paceline.imagePullSecrets" . | nindent 6 }}
      initContainers:
        - name: erase
          {{- include "paceline.busybox" . | nindent 10 }}
          command: [rm, -rf, /var/lib/paceline/data]
          {{- include "paceline.asRoot" . | nindent 10 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/paceline}
      containers:
        - name: erased
          {{- include "paceline.busybox" . | nindent 10 }}
          command: [sh, -c, "trap exit TERM; sleep 2147483647 & wait"]
          {{- include "paceline.restricted" . | nindent 10 }}
      volumes:
        - name: data
          hostPath: {path: {{ required "agent.erase needs agent.hostPath" .Values.agent.hostPath | quote }}, type: DirectoryOrCreate}
{{- end }}
