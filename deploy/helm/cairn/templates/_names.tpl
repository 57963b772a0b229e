{{- define "cairn.labels" -}}
app.kubernetes.io/name: cairn
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{/* Takes a list of the first and the last number, and returns a range such as {1...4}, or one number if they are equal. */}}
{{- define "cairn.range" -}}
{{- if eq (int (first .)) (int (last .)) }}{{ first . }}{{ else }}{{ printf "{%d...%d}" (int (first .)) (int (last .)) }}{{ end }}
{{- end }}
