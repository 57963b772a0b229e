{{- if .Values.shrinkPolicy }}
{{- $name := printf "cairn-nodes.%s.%s" .Release.Namespace .Release.Name }}
# Refuses to lower the number of nodes. It does not cover "kubectl scale", with which an administrator stops the store.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}
  labels:
    {{- include "cairn.labels" . | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    matchPolicy: Equivalent
    # A rendered chart can be applied in any namespace, so the StatefulSet opts in with an annotation.
    namespaceSelector: {}
    objectSelector:
      matchLabels:
        {{- include "cairn.labels" . | nindent 8 }}
    resourceRules:
      - {apiGroups: [apps], apiVersions: [v1], operations: [UPDATE], resources: [statefulsets], scope: Namespaced}
  validations:
    - expression: >-
        object.spec.replicas >= oldObject.spec.replicas ||
        !has(object.metadata.annotations) || !('cairn/keep-nodes' in object.metadata.annotations)
      message: Fewer nodes would delete pods that hold data. Drain the last nodes first, and set drainedNodes=true.
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $name }}
  labels:
    {{- include "cairn.labels" . | nindent 4 }}
spec:
  policyName: {{ $name }}
  validationActions: [Deny]
{{- end }}
