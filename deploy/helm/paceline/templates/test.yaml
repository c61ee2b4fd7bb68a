{{- if .Values.agent.enabled }}
# For `helm test`: the agent of this pod's node has the catalog, and the DNS service knows that node.
apiVersion: v1
kind: Pod
{{ include "paceline.metadata" (list . "-test") }}
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  nodeSelector: {{ toJson .Values.agent.nodeSelector }}
  {{- include "paceline.imagePullSecrets" . | nindent 2 }}
  containers:
    - name: test
      {{- include "paceline.busybox" . | nindent 6 }}
      command:
        - sh
        - -exc
        - |
          timeout 10 wget -qO- http://{{ .Release.Name }}-agent:8500/readyz
          nslookup "$NODE_NAME.node.{{ .Values.dns.domain }}." {{ .Release.Name }}-dns | grep ^Name
      env:
        - {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
      {{- include "paceline.restricted" . | nindent 6 }}
{{- end }}
