{{- $config := include "tandem.config" . | fromYaml }}
{{- $former := mergeOverwrite (tpl (.Files.Get "files/former.yaml") . | fromYaml) (deepCopy $config) }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}
data:
  {{- (.Files.Glob "files/*.sh").AsConfig | nindent 2 }}
  node.toml: |
    {{- include "tandem.tomlFile" $config | trim | nindent 4 }}
  former.toml: |
    {{- include "tandem.tomlFile" $former | trim | nindent 4 }}
  domain: {{ .Values.nodeDomain | default (include "tandem.domain" .) | quote }}
  pods: |
    {{- range until (int .Values.replicas) }}
    {{ $.Release.Name }}-{{ . }}.{{ include "tandem.domain" $ }}
    {{- end }}
