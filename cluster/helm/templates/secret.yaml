{{- if not (or .Values.existingSecret .Values.joinTokenSecret) }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ .Release.Name }}
  # The volumes outlive the release, and so does the key that their clients use.
  annotations: {helm.sh/resource-policy: keep}
data:
  {{- with lookup "v1" "Secret" .Release.Namespace .Release.Name }}
  {{- toYaml .data | nindent 2 }}
  {{- else }}
  api-key: {{ b64enc "admin" }}
  api-secret: {{ randAlphaNum 48 | b64enc }}
  {{- end }}
{{- end }}
{{- with include "tandem.gatewayPasswordSecret" . }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ . }}
data:
  password: {{ lookup "v1" "Secret" $.Release.Namespace . | dig "data" "password" (randAlphaNum 48 | b64enc) }}
{{- end }}
