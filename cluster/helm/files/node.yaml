# The chart's settings, which `config` overrides. start.sh fills in the variables.
{{- $domain := .Values.nodeDomain | default (include "tandem.domain" .) }}
node: {id: "@NODE_ID@", roles: "@ROLES@", region: "{{ .Values.region }}"}
cluster:
  name: "{{ include "tandem.clusterName" . }}"
  listen: "{{ .Values.bind }}:7883"
  advertised: "$POD_NAME.{{ $domain }}:7883"
  advertised_http: "$POD_NAME.{{ $domain }}:7880"
  tls: {ca: /etc/tandem/secret/ca.pem, cert: /etc/tandem/secret/node.pem, key: /etc/tandem/secret/node.key}
http: {listen: "{{ .Values.bind }}:7880"}
grpc: {listen: "{{ .Values.bind }}:7882"}
{{- if .Values.ingress.enabled }}
# The Ingress publishes everything at the port of HTTP.
metrics: {listen: "{{ .Values.bind }}:7884"}
{{- end }}
webrtc:
  listen: "{{ .Values.bind }}:7885"
  advertised_ip: {{ if .Values.publicIp.source }}$PUBLIC_IP{{ else }}$POD_IP{{ end }}
sip:
  {{- if .Values.publicIp.source }}
  advertised_ip: $PUBLIC_IP
  {{- end }}
  drain_deadline: "{{ .Values.drainSeconds }}s"
  listeners:
    - {transport: udp, address: "{{ .Values.bind }}:5060"}
    - {transport: tcp, address: "{{ .Values.bind }}:5060"}
storage: {dir: /var/lib/tandem/data}
secrets: {key_env: TANDEM_VAULT_KEY}
api:
  keys: {$LIVEKIT_API_KEY: $LIVEKIT_API_SECRET}
