{{- if and .Values.agent.enabled .Values.podMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
{{ include "paceline.metadata" (list . "") }}
    {{- range $key, $value := .Values.podMonitor.labels }}
    {{ $key }}: {{ quote $value }}
    {{- end }}
spec:
  selector:
    matchLabels:
      {{- include "paceline.agentLabels" . | nindent 6 }}
  podMetricsEndpoints:
    - port: http
      path: /metrics
      {{- with .Values.agent.tlsSecret }}
      scheme: https
      tlsConfig: {serverName: localhost, ca: {secret: {name: {{ quote . }}, key: ca.crt}}}
      {{- end }}
      authorization:
        credentials: {name: {{ .Values.existingSecrets.prometheusToken | default (print (include "paceline.name" .) "-token-prometheus") | quote }}, key: token}
{{- end }}
