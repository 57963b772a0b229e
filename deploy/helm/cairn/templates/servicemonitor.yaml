{{- if (.Values.serviceMonitor).enabled }}
{{- $monitor := .Values.serviceMonitor }}
{{- $access := (.Values.environment).CAIRN_METRICS_ACCESS | default (.Values.environment).MINIO_PROMETHEUS_AUTH_TYPE | toString }}
{{- if not (or $monitor.tokenSecret (eq $access "public")) }}
{{- fail "Metrics require a token. Set serviceMonitor.tokenSecret to a Secret with the key \"token\", or open the metrics to everyone with environment.CAIRN_METRICS_ACCESS=public." }}
{{- end }}
{{- $targets := list (dict "port" "s3" "path" "/cairn/metrics" "job" "cairn" "tokenSecret" $monitor.tokenSecret) }}
{{- if .Values.tables }}
{{- $targets = append $targets (dict "port" "tables-metrics" "path" "/metrics" "job" "cairn-tables") }}
{{- end }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ .Release.Name }}
  labels:
    {{- mergeOverwrite (include "cairn.labels" . | fromYaml) ($monitor.labels | default dict) | toYaml | nindent 4 }}
spec:
  # Selects only one of the two services, so that each node is scraped once.
  selector:
    matchLabels:
      {{- include "cairn.labels" . | nindent 6 }}
      app.kubernetes.io/component: nodes
  endpoints:
    {{- range $targets }}
    - port: {{ .port }}
      path: {{ .path }}
      scheme: {{ include "cairn.scheme" $ }}
      {{- with $monitor.interval }}
      interval: {{ . }}
      {{- end }}
      {{- with .tokenSecret }}
      authorization:
        credentials:
          name: {{ quote . }}
          key: token
      {{- end }}
      {{- if $monitor.tlsConfig }}
      tlsConfig:
        {{- toYaml $monitor.tlsConfig | nindent 8 }}
      {{- else if ($.Values.tls).secret }}
      tlsConfig:
        serverName: {{ include "cairn.serviceHost" $ }}
        ca:
          secret:
            name: {{ quote $.Values.tls.secret }}
            key: ca.crt
      {{- end }}
      # The alerts in deploy/prometheus expect this job name.
      relabelings:
        - action: replace
          targetLabel: job
          replacement: {{ .job }}
    {{- end }}
{{- end }}
