apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .Release.Name }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{ include "tandem.selector" . }}
    matchExpressions: [{key: app.kubernetes.io/component, operator: DoesNotExist}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
spec:
  serviceName: {{ .Release.Name }}-nodes
  replicas: {{ .Values.replicas }}
  # The first pod founds the cluster only when all others run, and have none.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{ include "tandem.selector" . }}
  template:
    {{- include "tandem.pod" (merge (dict "labels" (include "tandem.selector" . | fromYaml) "hasClaim" true) .) | nindent 4 }}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests: {storage: {{ .Values.storage.size }}}
