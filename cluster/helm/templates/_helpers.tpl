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

{{- define "tandem.metricsPort" -}}
{{ include "tandem.config" . | fromYaml | dig "metrics" "listen" ":7880" | splitList ":" | last }}
{{- end }}

{{/* The name of the Secret with the API key. It is empty for a release that has only a join token. */}}
{{- define "tandem.secret" -}}
{{ .Values.existingSecret | default (ternary .Release.Name "" (empty .Values.joinTokenSecret)) }}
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
