{{- if .Values.gateways.max }}
{{- $name := printf "%s-gateways" .Release.Name }}
{{- $labels := merge (include "tandem.selector" . | fromYaml) (dict "app.kubernetes.io/component" "gateway") }}
{{- if not (or .Values.gateways.priorityClassName .Values.priorityClassName) }}
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata:
  name: {{ include "tandem.gatewayPriorityClass" . }}
description: Lets a voter that restarts take its host back from a gateway.
# Below the default of 0, and above the -10 under which the Cluster Autoscaler adds no host for a pod.
value: -1
---
{{- end }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
spec:
  # With maxUnavailable, a pod for which the autoscaler finds no host would use up the budget.
  minAvailable: {{ sub .Values.gateways.min 1 }}
  selector:
    matchLabels: {{ toJson $labels }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
spec:
  # A further pod needs a further host, which may not exist.
  strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 1}}
  selector:
    matchLabels: {{ toJson $labels }}
  template:
    {{- include "tandem.pod" (merge (dict "labels" $labels "hasClaim" false) .) | nindent 4 }}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: {{ $name }}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: {{ $name }}}
  minReplicas: {{ .Values.gateways.min }}
  maxReplicas: {{ .Values.gateways.max }}
  metrics:
    - type: Resource
      resource: {name: cpu, target: {type: Utilization, averageUtilization: {{ .Values.gateways.cpuPercent }}}}
  # One at a time, so that the calls of a pod can move to those that stay.
  behavior:
    scaleDown:
      policies: [{type: Pods, value: 1, periodSeconds: 60}]
{{- end }}
