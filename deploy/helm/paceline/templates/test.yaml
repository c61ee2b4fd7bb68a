{{- if .Values.agent.enabled }}
# `helm test` runs this pod to verify that the local agent is ready and that the DNS Service answers for the domain.
apiVersion: v1
kind: Pod
{{ include "paceline.metadata" (list . "-test") }}
    {{- with .Values.agent.podLabels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  nodeSelector: {{ toJson .Values.agent.nodeSelector }}
  affinity: {{ toJson .Values.agent.affinity }}
  {{- include "paceline.imagePullSecrets" . | nindent 2 }}
  containers:
    - name: test
      {{- include "paceline.busybox" . | nindent 6 }}
      command:
        - sh
        - -exc
        - |
          {{- if not .Values.agent.tlsSecret }}
          timeout 10 wget -qO- http://{{ include "paceline.name" . }}-agent:8500/readyz
          {{- end }}
          nslookup -type=soa "{{ .Values.dns.domain }}." {{ include "paceline.name" . }}-dns | grep 'origin ='
      {{- include "paceline.restricted" . | nindent 6 }}
{{- end }}
