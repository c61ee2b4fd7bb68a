{{- /* One file, because the copies of the key and the hashes of the tokens must come from the same random values. */}}
{{- if .Values.createSecrets }}
{{- $name := print .Release.Name "-key" }}
{{- $keyring := lookup "v1" "Secret" .Release.Namespace $name | dig "data" "keyring.json" (list (randBytes 32) | toJson | b64enc) }}
{{- range prepend .Values.sidecar.namespaces .Release.Namespace | uniq }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  namespace: {{ quote . }}
  labels:
    {{- include "paceline.labels" $ | nindent 4 }}
data:
  keyring.json: {{ $keyring }}
{{- end }}
{{- if .Values.agent.enabled }}
{{- $hashes := list }}
{{- range $holder, $token := .Values.tokens }}
{{- $name := print $.Release.Name "-token-" $holder }}
{{- $namespace := $token.namespace | default $.Release.Namespace }}
{{- $secret := lookup "v1" "Secret" $namespace $name | dig "data" "token" (print "paceline_" (randAlphaNum 43) | b64enc) }}
{{- $hashes = append $hashes (printf "%s sha256:%s %s\n" $holder (b64dec $secret | sha256sum) $token.rights) }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  namespace: {{ quote $namespace }}
  labels:
    {{- include "paceline.labels" $ | nindent 4 }}
data:
  token: {{ $secret }}
{{- end }}
---
# The agents get only the hashes, and follow changes without a restart.
apiVersion: v1
kind: ConfigMap
{{ include "paceline.metadata" (list . "-tokens") }}
data:
  tokens: {{ join "" $hashes | quote }}
{{- end }}
{{- end }}
