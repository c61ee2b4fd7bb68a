{{- if and .Values.agent.enabled .Values.agent.pods.allow }}
{{- $name := print .Release.Namespace ":" (include "paceline.name" .) }}
apiVersion: v1
kind: ServiceAccount
{{ include "paceline.metadata" (list . "") }}
---
# An agent reads the pods on its own node and on nodes whose agents are unavailable, and reports invalid annotations.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ quote $name }}
  labels:
    {{- include "paceline.labels" . | nindent 4 }}
rules:
  - {apiGroups: [""], resources: [pods], verbs: [list, watch]}
  - {apiGroups: [""], resources: [nodes], verbs: [get]}
  - {apiGroups: [""], resources: [events], verbs: [create]}
  {{- if .Values.agent.pods.readinessGates }}
  - {apiGroups: [""], resources: [pods/status], verbs: [patch]}
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ quote $name }}
  labels:
    {{- include "paceline.labels" . | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ quote $name }}}
subjects:
  - {kind: ServiceAccount, name: {{ quote (include "paceline.name" .) }}, namespace: {{ quote .Release.Namespace }}}
{{- end }}
