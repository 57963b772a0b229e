{{- define "operator.storeRules" }}
- apiGroups: [apps]
  resources: [statefulsets]
  verbs: [get, list, create, update, delete]
- apiGroups: [""]
  resources: [pods]
  verbs: [list, delete]
- apiGroups: [""]
  resources: [pods/eviction]
  verbs: [create]
- apiGroups: [""]
  resources: [services]
  verbs: [get, create, update]
- apiGroups: [policy]
  resources: [poddisruptionbudgets]
  verbs: [get, create, update]
# The operator creates the claims of added drives. It never changes or deletes a volume.
- apiGroups: [""]
  resources: [persistentvolumeclaims]
  verbs: [get, list, create]
{{- end -}}
{{- include "operator.grant" (list . "stores" (include "operator.storeRules" .)) }}
