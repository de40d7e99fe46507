# The chart's settings, which `config` overrides. start.sh fills in the variables.
node: {roles: "@ROLES@", region: "{{ .Values.region }}"}
cluster:
  listen: "{{ .Values.bind }}:7883"
  advertised: "$NODE_HOST:7883"
  advertised_http: "$NODE_HOST:7880"
  join_secret_file: /etc/tandem/join-secret/secret
  {{- if include "tandem.secret" . }}
  voter_secret_file: /tmp/voter-secret
  {{- end }}
http: {listen: "{{ .Values.bind }}:7880", tls: {{ .Values.tls.https }}}
grpc: {listen: "{{ .Values.bind }}:7882"}
{{- if or .Values.ingress.enabled .Values.tls.https }}
# Everything at the port of HTTP is public.
metrics: {listen: "{{ .Values.bind }}:7884"}
{{- end }}
webrtc:
  listen: "{{ .Values.bind }}:7885"
  advertised_ip: {{ if .Values.publicIp.source }}$PUBLIC_IP{{ else }}$POD_IP{{ end }}
  {{- with .Values.tls.turnHost }}
  # Not port 443, which only root may bind in the host's network.
  turn: {tls_listen: "{{ $.Values.bind }}:5349", host: {{ quote . }}}
  {{- end }}
sip:
  {{- if .Values.publicIp.source }}
  advertised_ip: $PUBLIC_IP
  {{- end }}
  drain_deadline: "{{ .Values.drainSeconds }}s"
  listeners:
    - {transport: udp, address: "{{ .Values.bind }}:5060"}
    - {transport: tcp, address: "{{ .Values.bind }}:5060"}
  {{- if .Values.tls.secretName }}
  tls: {listen: "{{ .Values.bind }}:5061", cert: /etc/tandem/tls/tls.crt, key: /etc/tandem/tls/tls.key}
  {{- end }}
storage: {dir: /var/lib/tandem/data}
{{- if include "tandem.secret" . }}
api:
  keys: {$LIVEKIT_API_KEY: $LIVEKIT_API_SECRET}
{{- end }}
