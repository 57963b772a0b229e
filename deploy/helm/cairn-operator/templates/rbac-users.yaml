{{- /* Stores are left out, because they make the operator create pods or connect to any address. */}}
{{- range $role, $verbs := dict "view" "get, list, watch" "edit" "create, update, patch, delete" }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $.Release.Name }}-{{ $role }}
  labels:
    rbac.authorization.k8s.io/aggregate-to-{{ $role }}: "true"
rules:
  - apiGroups: [cairn.storage]
    resources: [buckets, accesskeys, serviceaccountroles]
    verbs: [{{ $verbs }}]
{{- end }}
