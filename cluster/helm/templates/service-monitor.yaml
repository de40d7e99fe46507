{{- if .Values.serviceMonitor.enabled }}
{{- /* The alerts expect one job for each cluster, with "tandem" in its name. */}}
{{- $job := dict "targetLabel" "job" "replacement" (printf "tandem/%s" (include "tandem.clusterName" .)) }}
{{- $endpoint := deepCopy .Values.serviceMonitor.endpoint }}
{{- $_ := set $endpoint "port" "metrics" }}
{{- $_ := set $endpoint "relabelings" (prepend ($endpoint.relabelings | default list) $job) }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ .Release.Name }}
  labels: {{ toJson .Values.serviceMonitor.labels }}
spec:
  selector:
    matchLabels: {{ include "tandem.selector" . }}
  endpoints:
    - {{ toJson $endpoint }}
{{- end }}
