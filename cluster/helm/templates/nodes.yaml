apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .Release.Name }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{ include "tandem.selector" . }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
spec:
  serviceName: {{ .Release.Name }}-nodes
  replicas: {{ .Values.replicas }}
  # New nodes are ready only in a cluster, and the job forms it only when all of them run.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{ include "tandem.selector" . }}
  template:
    metadata:
      labels: {{ include "tandem.selector" . }}
      annotations:
        checksum/config: {{ include (print .Template.BasePath "/config.yaml") . | sha256sum | quote }}
        prometheus.io/scrape: "true"
        prometheus.io/port: {{ include "tandem.metricsPort" . | quote }}
    spec:
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: {{ add .Values.drainSeconds 60 }}
      securityContext: {fsGroup: 1000, fsGroupChangePolicy: OnRootMismatch}
      imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
      nodeSelector: {{ toJson .Values.nodeSelector }}
      tolerations: {{ toJson .Values.tolerations }}
      containers:
        - name: tandem
          command: [sh, /etc/tandem/config/start.sh]
          {{- with .Values.publicIp.source }}
          args: {{ list . (get $.Values.publicIp .) | compact | toJson }}
          {{- end }}
          {{- include "tandem.container" . | nindent 10 }}
            - {name: TANDEM_VAULT_KEY, valueFrom: {secretKeyRef: {name: {{ include "tandem.secret" . }}, key: vault.key}}}
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
            - {name: LIVEKIT_URL, value: "http://$(POD_IP):7880"}
            - {name: FIRST_NODE_ID, value: {{ int .Values.firstNodeId | quote }}}
            - {name: VOTERS, value: {{ quote .Values.voters }}}
            {{- range .Values.env }}
            - {{ toJson . }}
            {{- end }}
          # These are ports of the host, so the scheduler gives each node its own.
          ports:
            - {name: http, containerPort: 7880}
            - {name: sip, containerPort: 5060, protocol: UDP}
          # A long log takes time to load.
          startupProbe: {httpGet: {path: /healthz, port: http}, periodSeconds: 2, failureThreshold: 300}
          livenessProbe: {httpGet: {path: /healthz, port: http}, periodSeconds: 5, failureThreshold: 6}
          readinessProbe: {httpGet: {path: /readyz, port: http}, periodSeconds: 2}
          resources: {{ toJson .Values.resources }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/tandem}
            - {name: tmp, mountPath: /tmp}
            - {name: config, mountPath: /etc/tandem/config, readOnly: true}
            - {name: secret, mountPath: /etc/tandem/secret, readOnly: true}
      volumes:
        - {name: tmp, emptyDir: {medium: Memory}}
        - {name: config, configMap: {name: {{ .Release.Name }}}}
        - {name: secret, secret: {secretName: {{ include "tandem.secret" . }}, defaultMode: 0440}}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests: {storage: {{ .Values.storage.size }}}
