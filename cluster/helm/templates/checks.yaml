{{- /* Refuses values that would install, but not work. This file renders nothing. */}}
{{- if .Values.join }}
  {{- if not (regexMatch "^https?://" .Values.join) }}
    {{- fail (printf "join is %q: set it to the URL of the cluster's API, such as https://sip.example.com" .Values.join) }}
  {{- end }}
  {{- if not (or .Values.joinTokenSecret .Values.existingSecret) }}
    {{- if include "tandem.voters" . }}
      {{- fail "joinTokenSecret is empty: with join and voters, name a Secret whose `token` is from `tandem cluster token create --role voter`, or set existingSecret" }}
    {{- else if not .Values.existingJoinSecret }}
      {{- fail "existingJoinSecret is empty: with join, name a copy of the first region's Secret RELEASE-join, or set joinTokenSecret" }}
    {{- end }}
  {{- end }}
  {{- if and (int .Values.replicas) (not .Values.nodeDomain) }}
    {{- fail "nodeDomain is empty: with join, set it to a domain in which the other regions find these pods, or set replicas to 0" }}
  {{- end }}
  {{- if not (has (int .Values.voters) (until 5)) }}
    {{- fail (printf "voters is %v: with join, set it to 0 to 4" .Values.voters) }}
  {{- end }}
{{- else if .Values.joinTokenSecret }}
  {{- fail "join is empty: with joinTokenSecret, set it to the URL of the cluster's API" }}
{{- else if lt (int .Values.replicas) 1 }}
  {{- fail (printf "replicas is %v: without join, set it to 1 or more" .Values.replicas) }}
{{- else if not (has (int .Values.voters) (list 1 3 5)) }}
  {{- fail (printf "voters is %v: set it to 1, 3 or 5" .Values.voters) }}
{{- end }}

{{- with .Values.gateways }}
  {{- if and .max (or (lt (int .min) 1) (gt (int .min) (int .max))) }}
    {{- fail (printf "gateways.min is %v: set it to 1 to gateways.max, which is %v" .min .max) }}
  {{- end }}
{{- end }}

{{- if and .Values.restore (or .Values.join (ne (int .Values.replicas) 1)) }}
  {{- fail "restore is true: set replicas to 1 and leave join empty until the first pod runs with the backup" }}
{{- end }}

{{- with .Values.tls }}
  {{- if and (or .https .turnHost) (not .secretName) }}
    {{- fail "tls.secretName is empty: with tls.https or tls.turnHost, name a Secret with tls.crt and tls.key" }}
  {{- end }}
  {{- if and .https $.Values.ingress.enabled }}
    {{- fail "tls.https is true: the Ingress sends plain HTTP to the nodes, so set ingress.tlsSecret instead" }}
  {{- end }}
  {{- if and .https (int $.Values.replicas) (not $.Values.nodeDomain) }}
    {{- fail "nodeDomain is empty: with tls.https, set it to a domain for which the certificate has a wildcard" }}
  {{- end }}
  {{- if ne .https (include "tandem.config" $ | fromYaml).http.tls }}
    {{- fail "config.http.tls is set: set tls.https instead, which also changes the probes" }}
  {{- end }}
{{- end }}

{{- range list "app.kubernetes.io/name" "app.kubernetes.io/instance" "app.kubernetes.io/component" }}
  {{- if hasKey $.Values.podLabels . }}
    {{- fail (printf "podLabels has %s: remove it, because the chart selects its pods by this label" .) }}
  {{- end }}
{{- end }}

{{- if and .Values.serviceAccount.annotations (not .Values.serviceAccount.create) }}
  {{- fail "serviceAccount.create is false: set it to true, or remove serviceAccount.annotations" }}
{{- end }}

{{- with .Values.publicIp }}
  {{- if not (has .source (list "" "stun" "aws" "gcp" "url")) }}
    {{- fail (printf "publicIp.source is %q: set it to stun, aws, gcp or url" .source) }}
  {{- end }}
  {{- if and (eq .source "stun") (not (regexMatch ":[0-9]+$" .stun)) }}
    {{- fail (printf "publicIp.stun is %q: set it to HOST:PORT of a STUN server" .stun) }}
  {{- end }}
  {{- if and (eq .source "url") (not (hasPrefix "http://" .url)) }}
    {{- fail (printf "publicIp.url is %q: set it to an http:// URL that returns the address as text" .url) }}
  {{- end }}
{{- end }}
