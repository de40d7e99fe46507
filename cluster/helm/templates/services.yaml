apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
spec:
  selector: {{ include "tandem.selector" . }}
  ports:
    {{- if and (include "tandem.secret" .) (int .Values.replicas) }}
    # The pods of `gateways` would reject the operator's key. They have no ports with these names, so they get no requests.
    - {name: http, port: 7880, targetPort: http}
    - {name: grpc, port: 7882, targetPort: grpc}
    {{- else }}
    - {name: http, port: 7880}
    - {name: grpc, port: 7882}
    {{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-nodes
  labels: {{ include "tandem.selector" . }}
  annotations: {{ toJson .Values.nodeServiceAnnotations }}
spec:
  clusterIP: None
  # Nodes must find each other before they are ready.
  publishNotReadyAddresses: true
  selector: {{ include "tandem.selector" . }}
  ports:
    - {name: nodes, port: 7883}
    - {name: metrics, port: {{ include "tandem.metricsPort" . }}}
