{{- $config := include "tandem.config" . | fromYaml }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}
data:
  {{- (.Files.Glob "files/*.sh").AsConfig | nindent 2 }}
  node.toml: |
    {{- range $section, $keys := $config }}
    [{{ $section }}]
    {{- range $key, $value := $keys }}
    {{ toJson $key }} = {{ include "tandem.toml" (list $value) }}
    {{- end }}
    {{- end }}
