{{- if not (or .Values.existingSecret .Values.joinTokenSecret) }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ .Release.Name }}
  # The volumes outlive the release. Those from before there were join tokens need the vault.key of this Secret.
  annotations: {helm.sh/resource-policy: keep}
data:
  {{- with lookup "v1" "Secret" .Release.Namespace .Release.Name }}
  {{- toYaml .data | nindent 2 }}
  {{- else }}
  api-key: {{ b64enc "admin" }}
  api-secret: {{ randAlphaNum 48 | b64enc }}
  {{- end }}
{{- end }}
