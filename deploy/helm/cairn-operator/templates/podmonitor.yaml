{{- if (.Values.podMonitor).enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ .Release.Name }}
  labels: {{ .Values.podMonitor.labels | default dict | toJson }}
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: cairn-operator
      app.kubernetes.io/instance: {{ .Release.Name }}
  podMetricsEndpoints:
    - port: metrics
{{- end }}
