{{- if and .Values.agent.enabled .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
{{ include "paceline.metadata" (list . "") }}
spec:
  podSelector:
    matchLabels:
      {{- include "paceline.agentLabels" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: {{ .Values.ports.gossip }}, protocol: TCP}, {port: {{ .Values.ports.gossip }}, protocol: UDP}]
      from:
        - namespaceSelector:
            matchExpressions:
              - key: kubernetes.io/metadata.name
                operator: In
                values: {{ prepend .Values.sidecar.namespaces .Release.Namespace | uniq | toJson }}
          podSelector:
            matchLabels:
              {{- include "paceline.memberLabel" . | nindent 14 }}
        {{- range .Values.networkPolicy.gossipFrom }}
        - {{ toJson . }}
        {{- end }}
    - ports: [{port: {{ .Values.ports.http }}, protocol: TCP}, {port: {{ .Values.ports.dns }}, protocol: TCP}, {port: {{ .Values.ports.dns }}, protocol: UDP}]
      from: {{ toJson .Values.networkPolicy.clientsFrom }}
{{- end }}
