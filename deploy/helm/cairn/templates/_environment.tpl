{{/* Returns the variables in "environment" and those that follow from other values, as a JSON object. */}}
{{- define "cairn.environment" -}}
{{- $given := .Values.environment | default dict }}
{{- $derived := dict }}
{{- if (.Values.tls).secret }}
  {{- $_ := set $derived "CAIRN_CERTS_DIR" "/etc/cairn/certs" }}
{{- end }}
{{- if .Values.init }}
  {{- $_ := set $derived "CAIRN_INIT" "/etc/cairn/init/init.json" }}
{{- end }}
{{- with .Values.buckets }}
  {{- $_ := set $derived "CAIRN_BUCKETS" (join "," .) }}
{{- end }}
{{- range $name, $_ := $derived }}
  {{- if hasKey $given $name }}
    {{- fail (printf "Remove environment.%s, because the chart sets it from tls.secret, init or buckets." $name) }}
  {{- end }}
{{- end }}
{{- if and .Values.zoneLabel (hasKey $given "CAIRN_ZONE") }}
  {{- fail "Remove environment.CAIRN_ZONE, because the chart sets it from zoneLabel." }}
{{- end }}
{{- /* By default, share links have the name of a pod, which outside clients cannot resolve and the certificate does not cover. */}}
{{- if not (or $given.CAIRN_SERVER_URL $given.MINIO_SERVER_URL) }}
  {{- if (.Values.ingress).host }}
    {{- $_ := set $derived "CAIRN_SERVER_URL" (printf "%s://%s" (include "cairn.ingressScheme" .) .Values.ingress.host) }}
  {{- else if (.Values.tls).secret }}
    {{- $_ := set $derived "CAIRN_SERVER_URL" (printf "https://%s:9000" (include "cairn.serviceHost" .)) }}
  {{- end }}
{{- end }}
{{- range $name, $value := $given }}
  {{- $_ := set $derived $name (ternary $value (toJson $value) (kindIs "string" $value)) }}
{{- end }}
{{- toJson $derived }}
{{- end }}
