apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
spec:
  selector: {{ include "tandem.selector" . }}
  ports:
    - {name: http, port: 7880}
    - {name: grpc, port: 7882}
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
