# The chart's settings, which `config` overrides. start.sh fills in the variables.
node: {id: "@NODE_ID@", roles: "@ROLES@", region: "{{ .Values.region }}"}
cluster:
  name: "{{ .Release.Name }}"
  listen: "{{ .Values.bind }}:7883"
  advertised: "$POD_NAME.{{ include "tandem.domain" . }}:7883"
  advertised_http: "$POD_NAME.{{ include "tandem.domain" . }}:7880"
  tls: {ca: /etc/tandem/secret/ca.pem, cert: /etc/tandem/secret/node.pem, key: /etc/tandem/secret/node.key}
http: {listen: "{{ .Values.bind }}:7880"}
grpc: {listen: "{{ .Values.bind }}:7882"}
webrtc: {listen: "{{ .Values.bind }}:7885", advertised_ip: $POD_IP}
sip:
  drain_deadline: "{{ .Values.drainSeconds }}s"
  listeners:
    - {transport: udp, address: "{{ .Values.bind }}:5060"}
    - {transport: tcp, address: "{{ .Values.bind }}:5060"}
storage: {dir: /var/lib/tandem/data}
secrets: {key_env: TANDEM_VAULT_KEY}
api:
  keys: {$LIVEKIT_API_KEY: $LIVEKIT_API_SECRET}
