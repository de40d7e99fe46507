{{- if not .Values.existingSecret }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ .Release.Name }}
  # The volumes outlive the release, and their passwords are lost without vault.key.
  annotations: {helm.sh/resource-policy: keep}
data:
  {{- with lookup "v1" "Secret" .Release.Namespace .Release.Name }}
  {{- toYaml .data | nindent 2 }}
  {{- else }}
  {{- $authority := genCA "Tandem cluster authority" 3650 }}
  {{- $node := genSignedCert "tandem-node" nil (list "tandem-node") 3650 $authority }}
  ca.pem: {{ $authority.Cert | b64enc }}
  node.pem: {{ $node.Cert | b64enc }}
  node.key: {{ $node.Key | b64enc }}
  vault.key: {{ randBytes 32 | sha256sum | b64enc }}
  api-key: {{ b64enc "admin" }}
  api-secret: {{ randAlphaNum 48 | b64enc }}
  {{- end }}
{{- end }}
