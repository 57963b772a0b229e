{{- define "cairn.labels" -}}
app.kubernetes.io/name: cairn
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{/* Takes a list of the first and the last number, and returns a range such as {1...4}, or one number if they are equal. */}}
{{- define "cairn.range" -}}
{{- if eq (int (first .)) (int (last .)) }}{{ first . }}{{ else }}{{ printf "{%d...%d}" (int (first .)) (int (last .)) }}{{ end }}
{{- end }}

{{/*
"helm upgrade --reuse-values" ignores the defaults in this chart's values.yaml, so a release of an older chart lacks whole sections.
The templates therefore write (.Values.tls).secret, which accepts a missing section.
*/}}
{{- define "cairn.scheme" -}}
{{- if (.Values.tls).secret }}https{{ else }}http{{ end }}
{{- end }}

{{- define "cairn.serviceHost" -}}
{{ .Release.Name }}.{{ .Release.Namespace }}.svc
{{- end }}

{{- define "cairn.ingressScheme" -}}
{{- if (.Values.ingress).tlsSecret }}https{{ else }}http{{ end }}
{{- end }}
