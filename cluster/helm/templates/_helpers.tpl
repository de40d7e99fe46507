{{- define "tandem.selector" -}}
{app.kubernetes.io/name: tandem, app.kubernetes.io/instance: {{ .Release.Name | quote }}}
{{- end }}

{{- define "tandem.domain" -}}
{{ .Release.Name }}-nodes.{{ .Release.Namespace }}.svc
{{- end }}

{{- define "tandem.clusterName" -}}
{{ .Values.clusterName | default .Release.Name }}
{{- end }}

{{/* The configuration of a voter as YAML. */}}
{{- define "tandem.config" -}}
{{ mergeOverwrite (tpl (.Files.Get "files/node.yaml") . | fromYaml) .Values.config | toYaml }}
{{- end }}

{{/*
The configuration of a pod with a volume and no vote. It has only the names of the voters' keys, and asks a voter about them.
In a release without voters, the keys in `config` can only be meant for these pods, so they stay.
*/}}
{{- define "tandem.nonVoterConfig" -}}
{{- $config := include "tandem.config" . | fromYaml }}
{{- $api := $config.api | default dict }}
{{- range $section, $names := dict "keys" "voter_keys" "videosdk_keys" "videosdk_voter_keys" }}
  {{- range $name, $_ := get $api $section | default dict }}
    {{- if or (include "tandem.voters" $) (eq $name "$LIVEKIT_API_KEY") }}
      {{- $_ := set $api $names (append (get $api $names | default list) $name) }}
      {{- $_ := unset (get $api $section) $name }}
    {{- end }}
  {{- end }}
{{- end }}
{{- $_ := set $config "cluster" (omit $config.cluster "join_secret_file" "voter_secret_file") }}
{{- toYaml $config }}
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
{{- $_ := set $config "cluster" (omit $config.cluster "join_secret_file" "voter_secret_file") }}
{{- $_ := set $config.cluster "leave_on_stop" (dig "cluster" "leave_on_stop" true $config) }}
{{- toYaml $config }}
{{- end }}

{{- define "tandem.metricsPort" -}}
{{ include "tandem.config" . | fromYaml | dig "metrics" "listen" ":7880" | splitList ":" | last }}
{{- end }}

{{/* The number of pods that vote. It is empty if there are none. */}}
{{- define "tandem.voters" -}}
{{ min .Values.voters .Values.replicas | default "" }}
{{- end }}

{{/* The name of the Secret with the API key. It is empty for a release that joins without one. */}}
{{- define "tandem.secret" -}}
{{ .Values.existingSecret | default (ternary .Release.Name "" (empty .Values.join)) }}
{{- end }}

{{/* The name of the Secret with a join token for `gateways`, if there is one. The token of a release with voters is a voter's. */}}
{{- define "tandem.gatewayTokenSecret" -}}
{{ .Values.gateways.joinTokenSecret | default (ternary .Values.joinTokenSecret "" (empty (include "tandem.voters" .))) }}
{{- end }}

{{/* The name of the Secret with the join secret. It is empty if the release has no voters, and all its pods have tokens. */}}
{{- define "tandem.joinSecret" -}}
{{- $haveTokens := or .Values.joinTokenSecret (and .Values.gateways.joinTokenSecret (not (int .Values.replicas))) }}
{{- if or (include "tandem.voters" .) (not $haveTokens) -}}
{{ .Values.existingJoinSecret | default (printf "%s-join" .Release.Name) }}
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
