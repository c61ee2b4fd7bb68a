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
      authorization:
        credentials: {name: {{ .Release.Name }}-token-prometheus, key: token}
{{- end }}
