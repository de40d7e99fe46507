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
spec:
  clusterIP: None
  # Nodes must find each other before they are ready.
  publishNotReadyAddresses: true
  selector: {{ include "tandem.selector" . }}
  ports:
    - {name: nodes, port: 7883}
