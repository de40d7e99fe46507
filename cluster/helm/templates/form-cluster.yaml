# Not a hook: with --wait, hooks run after the nodes are ready, and nodes are ready only in a cluster.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .Release.Name }}-form-{{ .Release.Revision }}
spec:
  activeDeadlineSeconds: 3600
  template:
    spec:
      restartPolicy: OnFailure
      automountServiceAccountToken: false
      imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
      nodeSelector: {{ toJson .Values.nodeSelector }}
      tolerations: {{ toJson .Values.tolerations }}
      containers:
        - name: form-cluster
          command: [sh, /etc/tandem/config/form-cluster.sh]
          args:
            {{- range until (int .Values.replicas) }}
            - http://{{ $.Release.Name }}-{{ . }}.{{ include "tandem.domain" $ }}:7880
            {{- end }}
          {{- include "tandem.container" . | nindent 10 }}
            - {name: JOIN_URL, value: {{ quote .Values.join }}}
          volumeMounts:
            - {name: config, mountPath: /etc/tandem/config, readOnly: true}
      volumes:
        - {name: config, configMap: {name: {{ .Release.Name }}}}
