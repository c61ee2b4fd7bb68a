{{- define "paceline.labels" -}}
app.kubernetes.io/name: paceline
app.kubernetes.io/instance: {{ quote .Release.Name }}
{{- end }}

{{/* Selects the pods of the DaemonSet. */}}
{{- define "paceline.agentLabels" -}}
{{ include "paceline.labels" . }}
app.kubernetes.io/component: agent
{{- end }}

{{/* Selects every pod that gossips: those of the DaemonSet, and those with a sidecar. */}}
{{- define "paceline.memberLabel" -}}
paceline.io/member: {{ quote .Release.Name }}
{{- end }}

{{/* The metadata of an object in the release's namespace. Takes the context and the suffix of the name. */}}
{{- define "paceline.metadata" -}}
{{- $root := first . -}}
metadata:
  name: {{ print $root.Release.Name (last .) | quote }}
  namespace: {{ quote $root.Release.Namespace }}
  labels:
    {{- include "paceline.labels" $root | nindent 4 }}
{{- end }}

{{- define "paceline.image" -}}
image: {{ required "name the agent's image: --set image=REGISTRY/paceline:TAG" .Values.image | quote }}
imagePullPolicy: {{ .Values.imagePullPolicy }}
{{- end }}

{{/* A container with a shell. A namespace with a quota admits it only with resources; it runs before an agent, in its place or briefly. */}}
{{- define "paceline.busybox" -}}
image: {{ .Values.busyboxImage | quote }}
imagePullPolicy: {{ .Values.imagePullPolicy }}
resources: {{ toJson .Values.agent.resources }}
{{- end }}

{{- define "paceline.imagePullSecrets" -}}
imagePullSecrets: [{{ range $i, $name := .Values.imagePullSecrets }}{{ if $i }}, {{ end }}{name: {{ $name | quote }}}{{ end }}]
{{- end }}

{{/* What Pod Security "restricted" requires of a container. */}}
{{- define "paceline.restricted" -}}
securityContext:
  runAsNonRoot: true
  runAsUser: 65532
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
  seccompProfile: {type: RuntimeDefault}
{{- end }}

{{/* A container that changes the folder on the node, which the kubelet creates for root. */}}
{{- define "paceline.asRoot" -}}
securityContext:
  runAsUser: 0
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL], add: [CHOWN, DAC_OVERRIDE, FOWNER]}
  seccompProfile: {type: RuntimeDefault}
{{- end }}

{{/* The arguments of every member. All users may write to an emptyDir, so the data directory is a folder in the volume. */}}
{{- define "paceline.args" -}}
- agent
- --bind=$(POD_IP)
- --join={{ .Release.Name }}-seeds.{{ .Release.Namespace }}.svc
- --key-file=/etc/paceline/key/keyring.json
- --data-dir=/var/lib/paceline/data
- --dns=:8600
- --dns-domain={{ .Values.dns.domain }}
- --reconnect-timeout={{ .Values.reconnectTimeout }}
{{- range .Values.extraArgs }}
- {{ quote . }}
{{- end }}
{{- end }}
