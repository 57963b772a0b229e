# The service for clients.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  labels:
    {{- include "cairn.labels" . | nindent 4 }}
  {{- with .Values.serviceAnnotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  selector:
    {{- include "cairn.labels" . | nindent 4 }}
  ports:
    - name: s3
      port: 9000
      targetPort: s3
      {{- if (.Values.tls).secret }}
      appProtocol: https
      {{- end }}
    - name: console
      port: 9001
      targetPort: console
      {{- if (.Values.tls).secret }}
      appProtocol: https
      {{- end }}
    {{- if .Values.tables }}
    - name: tables
      port: 8081
      targetPort: tables
    - name: tables-grpc
      port: 8080
      targetPort: tables-grpc
    {{- end }}
---
# The service for traffic between nodes. Each pod gets its DNS name before it is ready, because it needs the others to become ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-nodes
  labels:
    {{- include "cairn.labels" . | nindent 4 }}
    app.kubernetes.io/component: nodes
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "cairn.labels" . | nindent 4 }}
  ports:
    - name: s3
      port: 9000
      targetPort: s3
    - name: cluster
      port: 9002
      targetPort: cluster
    {{- if .Values.tables }}
    - name: tables-metrics
      port: 9090
      targetPort: tables-metrics
    {{- end }}
