{{- $apiSecret := "" }}
{{- if .Values.existingSecret }}
{{- $apiSecret = lookup "v1" "Secret" .Release.Namespace .Values.existingSecret | dig "data" "api-secret" "" }}
{{- else if include "tandem.secret" . }}
{{- $created := dict "api-key" (b64enc "admin") "api-secret" (randAlphaNum 48 | b64enc) }}
{{- $data := lookup "v1" "Secret" .Release.Namespace .Release.Name | dig "data" $created }}
{{- $apiSecret = get $data "api-secret" }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ .Release.Name }}
  # The volumes outlive the release, and so does the key that their clients use.
  annotations: {helm.sh/resource-policy: keep}
data:
  {{- toYaml $data | nindent 2 }}
{{- end }}

{{- $name := include "tandem.joinSecret" . }}
{{- if and $name (not .Values.existingJoinSecret) (not (lookup "v1" "Secret" .Release.Namespace $name)) }}
{{- if and .Values.existingSecret (not $apiSecret) (not (include "tandem.voters" .)) }}
  {{- fail "existingJoinSecret is empty: this release has no voters, and the chart cannot read existingSecret, so name a copy of the Secret RELEASE-join of a region with voters" }}
{{- end }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  # As a hook, it is created once. No later upgrade, rollback or uninstallation undoes the operator's change of it.
  annotations: {helm.sh/hook: "pre-install,pre-upgrade"}
data:
  # Regions that share the operator's key begin with the same join secret, so a region without voters needs no copy.
  secret: {{ $apiSecret | b64dec | default (randAlphaNum 48) | print "join " | sha256sum | b64enc }}
{{- end }}
