{{- define "tandem.selector" -}}
{app.kubernetes.io/name: tandem, app.kubernetes.io/instance: {{ .Release.Name | quote }}}
{{- end }}

{{- define "tandem.domain" -}}
{{ .Release.Name }}-nodes.{{ .Release.Namespace }}.svc
{{- end }}

{{- define "tandem.clusterName" -}}
{{ .Values.clusterName | default .Release.Name }}
{{- end }}

{{/* The node's configuration as YAML. */}}
{{- define "tandem.config" -}}
{{ mergeOverwrite (tpl (.Files.Get "files/node.yaml") . | fromYaml) .Values.config | toYaml }}
{{- end }}

{{/* The configuration of `gateways`. It lacks the keys of the voters' file, which are admins, and the settings that name them. */}}
{{- define "tandem.gatewayConfig" -}}
{{- $config := include "tandem.config" . | fromYaml }}
{{- $signer := dig "webhooks" "api_key" "" $config }}
{{- $isStored := and (regexMatch "^(API|AC)" $signer) (not (hasKey (dig "api" "keys" dict $config) $signer)) }}
{{- if and $signer (not $isStored) }}
  {{- $_ := unset $config.webhooks "api_key" }}
{{- end }}
{{- $_ := set $config "api" (omit ($config.api | default dict) "keys" "videosdk_keys" "key_limits") }}
{{- $_ := set $config.cluster "leave_on_stop" (dig "cluster" "leave_on_stop" true $config) }}
{{- toYaml $config }}
{{- end }}

{{- define "tandem.metricsPort" -}}
{{ include "tandem.config" . | fromYaml | dig "metrics" "listen" ":7880" | splitList ":" | last }}
{{- end }}

{{/* The name of the Secret with the API key. It is empty for a release that has only a join token. */}}
{{- define "tandem.secret" -}}
{{ .Values.existingSecret | default (ternary .Release.Name "" (empty .Values.joinTokenSecret)) }}
{{- end }}

{{/* The name of the Secret with a join token for `gateways`, if there is one. The token of a release with voters is a voter's. */}}
{{- define "tandem.gatewayTokenSecret" -}}
{{- $hasVoters := and (int .Values.voters) (int .Values.replicas) -}}
{{ .Values.gateways.joinTokenSecret | default (ternary .Values.joinTokenSecret "" (not $hasVoters)) }}
{{- end }}

{{/*
The name of the Secret with the password for which `gateways` get join tokens, if they need one. It exists before there are
gateways, so that adding them restarts no voter, except with existingSecret, whose users may not want random values.
*/}}
{{- define "tandem.gatewayPasswordSecret" -}}
{{- $canIssue := and (include "tandem.secret" .) (int .Values.replicas) }}
{{- if and $canIssue (not (include "tandem.gatewayTokenSecret" .)) (or .Values.gateways.max (not .Values.existingSecret)) -}}
{{ .Release.Name }}-gateways
{{- end }}
{{- end }}

{{/* A PriorityClass belongs to no namespace, so the name of the chart's own class includes that of the release's namespace. */}}
{{- define "tandem.gatewayPriorityClass" -}}
{{ coalesce .Values.gateways.priorityClassName .Values.priorityClassName (printf "tandem-gateways.%s.%s" .Release.Name .Release.Namespace) }}
{{- end }}

{{- define "tandem.serviceAccount" -}}
{{ .Values.serviceAccount.name | default (ternary .Release.Name "default" .Values.serviceAccount.create) }}
{{- end }}

{{/* Settings by section as a TOML file. */}}
{{- define "tandem.tomlFile" -}}
{{- range $section, $keys := . }}
[{{ $section }}]
{{- range $key, $value := $keys }}
{{ toJson $key }} = {{ include "tandem.toml" (list $value) }}
{{- end }}
{{- end }}
{{- end }}

{{/* The only item of a list as a TOML value. Helm's toToml would write whole numbers as floats. */}}
{{- define "tandem.toml" -}}
{{- $value := first . }}
{{- $parts := list }}
{{- if kindIs "map" $value }}
  {{- range $key, $item := $value }}
    {{- $parts = append $parts (printf "%s = %s" (toJson $key) (include "tandem.toml" (list $item))) }}
  {{- end }}
  {{- printf "{%s}" (join ", " $parts) }}
{{- else if kindIs "slice" $value }}
  {{- range $value }}{{ $parts = append $parts (include "tandem.toml" (list .)) }}{{ end }}
  {{- printf "[%s]" (join ", " $parts) }}
{{- else }}
  {{- toJson $value }}
{{- end }}
{{- end }}
