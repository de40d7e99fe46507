{{- /* Pods of all revisions share this, so that a change restarts none. Their settings are in _pod.tpl. */ -}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-peers
data:
  {{- if .Values.restore }}
  restore: "true"
  {{- end }}
  pods: |
    {{- range until (int .Values.replicas) }}
    {{ $.Release.Name }}-{{ . }}.{{ include "tandem.domain" $ }}
    {{- end }}
  # Where a new pod looks for a member. A public certificate cannot include the names that end in .svc.
  urls: |
    {{- range until (int .Values.replicas) }}
    {{- if $.Values.tls.https }}
    https://{{ $.Release.Name }}-{{ . }}.{{ $.Values.nodeDomain }}:7880
    {{- else }}
    http://{{ $.Release.Name }}-{{ . }}.{{ include "tandem.domain" $ }}:7880
    {{- end }}
    {{- end }}
    {{- if not .Values.tls.https }}
    http://{{ .Release.Name }}.{{ .Release.Namespace }}.svc:7880
    {{- end }}
