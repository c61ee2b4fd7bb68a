# Members discover each other through this Service. It includes unready pods, because members join before they are ready.
apiVersion: v1
kind: Service
{{ include "paceline.metadata" (list . "-seeds") }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "paceline.memberLabel" . | nindent 4 }}
  ports:
    - {name: gossip, port: {{ .Values.ports.gossip }}, protocol: TCP}
---
# DNS for the whole cluster, from any member that is ready.
apiVersion: v1
kind: Service
{{ include "paceline.metadata" (list . "-dns") }}
spec:
  {{- with .Values.dns.clusterIP }}
  clusterIP: {{ quote . }}
  {{- end }}
  ipFamilyPolicy: PreferDualStack
  selector:
    {{- include (ternary "paceline.agentLabels" "paceline.memberLabel" .Values.agent.enabled) . | nindent 4 }}
  ports:
    - {name: dns, port: 53, targetPort: {{ .Values.ports.dns }}, protocol: UDP}
    - {name: dns-tcp, port: 53, targetPort: {{ .Values.ports.dns }}, protocol: TCP}
{{- if .Values.agent.enabled }}
---
# The HTTP API of the agent on the client's own node, which owns the client's registrations.
apiVersion: v1
kind: Service
{{ include "paceline.metadata" (list . "-agent") }}
spec:
  internalTrafficPolicy: Local
  ipFamilyPolicy: PreferDualStack
  selector:
    {{- include "paceline.agentLabels" . | nindent 4 }}
  ports:
    - {name: http, port: 8500, targetPort: http, protocol: TCP}
{{- end }}
