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
  voters: |
    {{- range until (include "tandem.voters" . | int) }}
    {{ $.Release.Name }}-{{ . }}.{{ include "tandem.domain" $ }}
    {{- end }}
