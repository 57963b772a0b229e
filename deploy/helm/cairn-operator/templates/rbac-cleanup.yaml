{{- /* A Role would be deleted with its namespace, before the operator has cleaned up the resources in it. */}}
{{- $name := printf "%s-cleanup" .Release.Name }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}
rules:
  - apiGroups: [cairn.storage]
    resources: [stores, externalstores, buckets, accesskeys, serviceaccountroles]
    verbs: [get, list, watch]
  # The operator adds and removes its finalizer, and reports why a deletion waits.
  - apiGroups: [cairn.storage]
    resources: [buckets, accesskeys, serviceaccountroles, buckets/status, accesskeys/status, serviceaccountroles/status]
    verbs: [patch]
  # The UID of kube-system identifies the cluster.
  - apiGroups: [""]
    resources: [namespaces]
    resourceNames: {{ append (.Values.namespaces | default list) "kube-system" | toJson }}
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $name }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $name }}}
subjects:
  - {kind: ServiceAccount, name: {{ .Release.Name }}, namespace: {{ quote .Release.Namespace }}}
