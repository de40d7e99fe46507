{{/* The pod of a node. Beside the chart's context it takes `labels`, and `hasClaim`, which is true in the StatefulSet. */}}
{{- define "tandem.pod" -}}
{{- $secret := ternary (include "tandem.secret" .) "" .hasClaim -}}
{{- $hasVoters := and .hasClaim (include "tandem.voters" .) -}}
{{- $tokenSecret := ternary .Values.joinTokenSecret (include "tandem.gatewayTokenSecret" .) .hasClaim -}}
{{- $joinSecret := and (or $hasVoters (not $tokenSecret)) (include "tandem.joinSecret" .) -}}
{{- /* A voter's token is hidden only if a pod has no vote, because the hidden files do not follow a change of their Secret. */ -}}
{{- $hidesToken := and $tokenSecret $hasVoters (gt (int .Values.replicas) (int .Values.voters)) -}}
{{- $config := include (ternary "tandem.nonVoterConfig" "tandem.gatewayConfig" .hasClaim) . | fromYaml -}}
{{- $files := (.Files.Glob "files/*.sh").AsConfig | fromYaml -}}
{{- $_ := set $files "node.toml" (include "tandem.tomlFile" $config | trim) -}}
{{- $_ := set $files "domain" (.Values.nodeDomain | default (include "tandem.domain" .)) -}}
{{- $scheme := ternary "HTTPS" "HTTP" .Values.tls.https -}}
{{- $scrape := dict "prometheus.io/scrape" "true" "prometheus.io/port" (include "tandem.metricsPort" .) -}}
metadata:
  labels: {{ merge (dict) .labels .Values.podLabels | toJson }}
  annotations:
    # The files of the volume `config`. A ConfigMap would also change under the pods that an upgrade has not reached.
    {{- range $name, $text := $files }}
    {{- dict (print "files.tandem/" $name) (trim $text) | toYaml | nindent 4 }}
    {{- end }}
    {{- if $hasVoters }}
    {{- dict "files.tandem/voter.toml" (include "tandem.config" . | fromYaml | include "tandem.tomlFile" | trim) | toYaml | nindent 4 }}
    {{- end }}
    {{- mergeOverwrite $scrape .Values.podAnnotations | toYaml | nindent 4 }}
spec:
  hostNetwork: true
  dnsPolicy: ClusterFirstWithHostNet
  serviceAccountName: {{ include "tandem.serviceAccount" . | quote }}
  automountServiceAccountToken: false
  terminationGracePeriodSeconds: {{ add .Values.drainSeconds 60 }}
  securityContext: {fsGroup: 1000, fsGroupChangePolicy: OnRootMismatch}
  imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
  nodeSelector: {{ toJson .Values.nodeSelector }}
  tolerations: {{ toJson .Values.tolerations }}
  affinity: {{ toJson .Values.affinity }}
  {{- with .Values.topologySpreadConstraints }}
  {{- /* If gateways counted for the StatefulSet, an even spread could have all voters in one zone. */}}
  {{- $component := dict "key" "app.kubernetes.io/component" "operator" (ternary "DoesNotExist" "Exists" $.hasClaim) }}
  {{- $selector := dict "matchLabels" $.labels "matchExpressions" (list $component) }}
  topologySpreadConstraints:
    {{- range . }}
    - {{ set (deepCopy .) "labelSelector" (.labelSelector | default $selector) | toJson }}
    {{- end }}
  {{- end }}
  {{- with ternary .Values.priorityClassName (include "tandem.gatewayPriorityClass" .) .hasClaim }}
  priorityClassName: {{ quote . }}
  {{- end }}
  containers:
    - name: tandem
      command: [sh, /etc/tandem/config/start.sh]
      {{- with .Values.publicIp.source }}
      args: {{ list . (get $.Values.publicIp .) | compact | toJson }}
      {{- end }}
      image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
      {{- with .Values.image.pullPolicy }}
      imagePullPolicy: {{ . }}
      {{- end }}
      securityContext:
        runAsNonRoot: true
        readOnlyRootFilesystem: true
        allowPrivilegeEscalation: false
        capabilities: {drop: [ALL]}
      envFrom: {{ toJson .Values.extraEnvFrom }}
      env:
        {{- if $secret }}
        - {name: LIVEKIT_API_KEY, valueFrom: {secretKeyRef: {name: {{ $secret }}, key: api-key}}}
        # start.sh writes this file, in the pods that vote.
        - {name: LIVEKIT_API_SECRET_FILE, value: /tmp/api-secret}
        {{- end }}
        - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
        - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
        {{- if not .Values.tls.https }}
        - {name: LIVEKIT_URL, value: "http://$(POD_IP):7880"}
        {{- else if .hasClaim }}
        - {name: LIVEKIT_URL, value: "https://$(POD_NAME).{{ .Values.nodeDomain }}:7880"}
        {{- else }}
        # The certificate has no name for this pod, so commands go to another node.
        - {name: LIVEKIT_URL, value: {{ .Values.join | default (printf "https://%s-0.%s:7880" .Release.Name .Values.nodeDomain) | quote }}}
        {{- end }}
        - {name: JOIN_URL, value: {{ quote .Values.join }}}
        {{- if .hasClaim }}
        - {name: CLUSTER_NAME, value: {{ include "tandem.clusterName" . | quote }}}
        - {name: VOTERS, value: {{ quote .Values.voters }}}
        {{- end }}
        {{- range concat (.Values.env | default list) (.Values.extraEnv | default list) }}
        - {{ toJson . }}
        {{- end }}
      # These are ports of the host, so the scheduler gives each node its own.
      ports:
        {{- if .hasClaim }}
        - {name: http, containerPort: 7880}
        - {name: grpc, containerPort: 7882}
        {{- else }}
        - {name: gateway-http, containerPort: 7880}
        {{- end }}
        - {name: sip, containerPort: 5060, protocol: UDP}
      # A long log takes time to load.
      startupProbe: {httpGet: {path: /healthz, port: 7880, scheme: {{ $scheme }}}, periodSeconds: 2, failureThreshold: 300}
      livenessProbe: {httpGet: {path: /healthz, port: 7880, scheme: {{ $scheme }}}, periodSeconds: 5, failureThreshold: 6}
      readinessProbe: {httpGet: {path: /readyz, port: 7880, scheme: {{ $scheme }}}, periodSeconds: 2}
      # The Service still sends requests for a moment after Kubernetes has begun to stop the pod.
      lifecycle: {preStop: {exec: {command: [sleep, "3"]}}}
      resources: {{ toJson .Values.resources }}
      volumeMounts:
        - {name: data, mountPath: /var/lib/tandem}
        - {name: tmp, mountPath: /tmp}
        - {name: config, mountPath: /etc/tandem/config, readOnly: true}
        - {name: peers, mountPath: /etc/tandem/peers, readOnly: true}
        {{- if $hasVoters }}
        # All pods of a StatefulSet have one template. Each mounts only the folder with its own name, which is empty unless it votes.
        - {name: voters, mountPath: /etc/tandem/voter, subPathExpr: $(POD_NAME), readOnly: true}
        {{- end }}
        {{- if $joinSecret }}
        - {name: join-secret, mountPath: /etc/tandem/join-secret, readOnly: true}
        {{- end }}
        {{- if and $tokenSecret (not $hidesToken) }}
        - {name: join, mountPath: /etc/tandem/join, readOnly: true}
        {{- end }}
        {{- if .Values.tls.secretName }}
        # Without subPath, because Kubernetes would never update such a mount with a renewed certificate.
        - {name: public-certificate, mountPath: /etc/tandem/tls, readOnly: true}
        {{- end }}
        {{- range .Values.extraVolumeMounts }}
        - {{ toJson . }}
        {{- end }}
  volumes:
    {{- if not .hasClaim }}
    - {name: data, emptyDir: {}}
    {{- end }}
    - {name: tmp, emptyDir: {medium: Memory}}
    - name: config
      downwardAPI:
        items:
          {{- range $name, $_ := $files }}
          - {path: {{ $name }}, fieldRef: {fieldPath: "metadata.annotations['files.tandem/{{ $name }}']"}}
          {{- end }}
    - {name: peers, configMap: {name: {{ .Release.Name }}-peers}}
    {{- if $hasVoters }}
    - name: voters
      projected:
        defaultMode: 0440
        sources:
          {{- range until (int .Values.voters) }}
          {{- $pod := printf "%s-%d" $.Release.Name . }}
          - downwardAPI: {items: [{path: {{ $pod }}/node.toml, fieldRef: {fieldPath: "metadata.annotations['files.tandem/voter.toml']"}}]}
          {{- if $secret }}
          - secret: {name: {{ $secret }}, items: [{key: api-secret, path: {{ $pod }}/api-secret}]}
          {{- end }}
          {{- if $hidesToken }}
          - secret: {name: {{ $tokenSecret }}, items: [{key: token, path: {{ $pod }}/token}]}
          {{- end }}
          {{- end }}
    {{- end }}
    {{- with $joinSecret }}
    - {name: join-secret, secret: {secretName: {{ . }}, defaultMode: 0440, items: [{key: secret, path: secret}]}}
    {{- end }}
    {{- if and $tokenSecret (not $hidesToken) }}
    - {name: join, secret: {secretName: {{ $tokenSecret }}, defaultMode: 0440, items: [{key: token, path: token}]}}
    {{- end }}
    {{- with .Values.tls.secretName }}
    - {name: public-certificate, secret: {secretName: {{ quote . }}, defaultMode: 0440}}
    {{- end }}
    {{- range .Values.extraVolumes }}
    - {{ toJson . }}
    {{- end }}
{{- end }}
