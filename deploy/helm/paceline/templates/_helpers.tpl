{{/* The name of the DaemonSet, which is also the prefix of all other object names. */}}
{{- define "paceline.name" -}}
{{- $release := .Release.Name -}}
{{- .Values.fullnameOverride | default (ternary $release (print $release "-paceline") (contains "paceline" $release)) -}}
{{- end }}

{{- define "paceline.keySecret" -}}
{{- .Values.existingSecrets.key | default (print (include "paceline.name" .) "-key") | quote -}}
{{- end }}

{{- define "paceline.releaseLabels" -}}
app.kubernetes.io/name: paceline
app.kubernetes.io/instance: {{ quote .Release.Name }}
{{- end }}

{{- define "paceline.labels" -}}
{{ include "paceline.releaseLabels" . }}
app.kubernetes.io/version: {{ quote .Chart.AppVersion }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version }}
{{- with .Values.commonLabels }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{/* Selects the pods of the DaemonSet. */}}
{{- define "paceline.agentLabels" -}}
{{ include "paceline.releaseLabels" . }}
app.kubernetes.io/component: agent
{{- end }}

{{/* User-defined labels and annotations for the DaemonSet pods. Include this at the end of a label map. */}}
{{- define "paceline.podMetadata" }}
{{- with merge (dict) .Values.agent.podLabels .Values.commonLabels }}
  {{- toYaml . | nindent 2 }}
{{- end }}
annotations:
  {{- merge (dict) .Values.agent.podAnnotations (dict "kubectl.kubernetes.io/default-container" "paceline") | toYaml | nindent 2 }}
{{- end }}

{{/* The nodes that get an agent. */}}
{{- define "paceline.placement" -}}
nodeSelector: {{ toJson .Values.agent.nodeSelector }}
affinity: {{ toJson .Values.agent.affinity }}
tolerations: {{ toJson .Values.agent.tolerations }}
{{- end }}

{{/* Selects every pod that gossips: those of the DaemonSet, and those with a sidecar. */}}
{{- define "paceline.memberLabel" -}}
paceline.io/member: {{ quote (include "paceline.name" .) }}
{{- end }}

{{/* The metadata of an object in the release's namespace. Takes the context and the suffix of the name. */}}
{{- define "paceline.metadata" -}}
{{- $root := first . -}}
metadata:
  name: {{ print (include "paceline.name" $root) (last .) | quote }}
  namespace: {{ quote $root.Release.Namespace }}
  labels:
    {{- include "paceline.labels" $root | nindent 4 }}
{{- end }}

{{- define "paceline.image" -}}
image: {{ required "name the agent's image: --set image=REGISTRY/paceline:TAG" .Values.image | quote }}
imagePullPolicy: {{ .Values.imagePullPolicy }}
{{- end }}

{{/* A container with a shell. It reuses the agent's resource settings, because a namespace with a quota requires some. */}}
{{- define "paceline.busybox" -}}
image: {{ .Values.busyboxImage | quote }}
imagePullPolicy: {{ .Values.imagePullPolicy }}
resources: {{ toJson .Values.agent.resources }}
{{- end }}

{{- define "paceline.imagePullSecrets" -}}
imagePullSecrets: [{{ range $i, $name := .Values.imagePullSecrets }}{{ if $i }}, {{ end }}{name: {{ $name | quote }}}{{ end }}]
{{- end }}

{{- define "paceline.restricted" -}}
securityContext: {{ toJson .Values.securityContext }}
{{- end }}

{{/* The security context for containers that modify the hostPath directory, which the kubelet creates as root. */}}
{{- define "paceline.asRoot" -}}
securityContext:
  runAsUser: 0
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL], add: [CHOWN, DAC_OVERRIDE, FOWNER]}
  seccompProfile: {type: RuntimeDefault}
{{- end }}

{{/* Arguments shared by all members. An emptyDir is world-writable, so the data directory is a subdirectory of the volume. */}}
{{- define "paceline.args" -}}
- agent
- "--bind=[$(POD_IP)]:{{ .Values.ports.gossip }}"
- --join={{ include "paceline.name" . }}-seeds.{{ .Release.Namespace }}.svc:{{ .Values.ports.gossip }}
- --key-file=/etc/paceline/key/keyring.json
- --data-dir=/var/lib/paceline/data
- --dns=:{{ .Values.ports.dns }}
- --dns-domain={{ .Values.dns.domain }}
- --reconnect-timeout={{ .Values.reconnectTimeout }}
{{- range .Values.extraArgs }}
- {{ quote . }}
{{- end }}
{{- end }}
