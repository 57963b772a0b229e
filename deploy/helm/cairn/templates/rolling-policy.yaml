{{- if and .Values.shrinkPolicy (eq .Values.updateStrategy "RollingUpdate") }}
{{- $name := printf "cairn-rolling.%s.%s" .Release.Namespace .Release.Name }}
# Keeps a rolling update from stopping a ready pod unless all pods are available. With the policy Parallel, the
# StatefulSet controller overlooks the pods that it has not reached yet, and older versions ignore minReadySeconds.
#
# Both objects outlive the release. Once the last binding for a kind of parameter is gone, an API server does not watch
# that kind again until it restarts: https://github.com/kubernetes/kubernetes/issues/130887
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}
  labels:
    {{- include "cairn.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
spec:
  failurePolicy: Fail
  paramKind: {apiVersion: apps/v1, kind: StatefulSet}
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector:
      matchLabels:
        {{- include "cairn.labels" . | nindent 8 }}
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], operations: [DELETE], resources: [pods], scope: Namespaced}
  matchConditions:
    - name: by-the-controller
      expression: >-
        request.userInfo.username in
        ['system:serviceaccount:kube-system:statefulset-controller', 'system:kube-controller-manager']
  variables:
    - name: isReady
      expression: oldObject.status.?conditions.orValue([]).exists(c, c.type == 'Ready' && c.status == 'True')
    # The StatefulSet opts in with an annotation. Scaling it down and deleting it are not updates.
    - name: isUpdate
      expression: >-
        'cairn/guard-updates' in params.metadata.?annotations.orValue({}) && !has(params.metadata.deletionTimestamp) &&
        oldObject.metadata.?ownerReferences.orValue([]).exists(owner, owner.uid == params.metadata.uid) &&
        int(oldObject.metadata.name.find('[0-9]+$')) < params.spec.replicas
  validations:
    - expression: >-
        !variables.isReady || !variables.isUpdate ||
        (params.status.replicas == params.spec.replicas && params.status.availableReplicas == params.spec.replicas)
      message: The update waits until all pods have been ready for minReadySeconds. Repair or delete those that are not.
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $name }}
  labels:
    {{- include "cairn.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
spec:
  policyName: {{ $name }}
  validationActions: [Deny]
  # The API server looks for the StatefulSet in the namespace of the pod.
  paramRef:
    name: {{ .Release.Name }}
    parameterNotFoundAction: Allow
{{- end }}
