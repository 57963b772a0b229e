{{- $ingress := .Values.ingress | default dict }}
{{- $hosts := compact (list $ingress.host $ingress.consoleHost) }}
{{- if ne (len $hosts) (len (uniq $hosts)) }}
{{- fail "ingress.host and ingress.consoleHost must differ, because the S3 API uses all paths of its host." }}
{{- end }}
{{- if $hosts }}
{{- /* By default, ingress-nginx refuses bodies over 1 MiB, spools uploads to disk, and repeats a failed write on another node. */}}
{{- $defaults := dict
  "nginx.ingress.kubernetes.io/proxy-body-size" "0"
  "nginx.ingress.kubernetes.io/proxy-request-buffering" "off"
  "nginx.ingress.kubernetes.io/proxy-next-upstream" "off"
  "nginx.ingress.kubernetes.io/backend-protocol" (include "cairn.scheme" . | upper) }}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ .Release.Name }}
  labels:
    {{- include "cairn.labels" . | nindent 4 }}
  annotations:
    {{- mergeOverwrite $defaults ($ingress.annotations | default dict) | toYaml | nindent 4 }}
spec:
  {{- with $ingress.className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  {{- with $ingress.tlsSecret }}
  tls:
    - secretName: {{ quote . }}
      hosts: {{ toJson $hosts }}
  {{- end }}
  rules:
    {{- range $port, $host := dict "s3" $ingress.host "console" $ingress.consoleHost }}
    {{- if $host }}
    - host: {{ quote $host }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service:
                name: {{ $.Release.Name }}
                port:
                  name: {{ $port }}
    {{- end }}
    {{- end }}
{{- end }}
