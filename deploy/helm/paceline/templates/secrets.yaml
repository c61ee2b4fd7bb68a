{{- /* All secrets are in one template, because the key copies and token hashes must come from the same random values. */}}
{{- if not .Values.createSecrets }}
{{- with omit .Values.tokens "application" "prometheus" "operator" }}
{{- fail (print "createSecrets=false creates no token: add " (keys . | sortAlpha | join ", ") " to your own ConfigMap of tokens") }}
{{- end }}
{{- else }}
{{- if not (lookup "v1" "ServiceAccount" .Release.Namespace "") }}
{{- fail "without a cluster, as in 'helm template' or Argo CD, each rendering would replace the gossip key: create the secrets yourself and set createSecrets=false" }}
{{- end }}
{{- if values .Values.existingSecrets | compact }}
{{- fail "existingSecrets needs createSecrets=false" }}
{{- end }}
{{- $name := print (include "paceline.name" .) "-key" }}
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
{{- $name := print (include "paceline.name" $) "-token-" $holder }}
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
# The agents get only the hashes, and pick up changes without a restart.
apiVersion: v1
kind: ConfigMap
{{ include "paceline.metadata" (list . "-tokens") }}
data:
  tokens: {{ join "" $hashes | quote }}
{{- end }}
{{- end }}
