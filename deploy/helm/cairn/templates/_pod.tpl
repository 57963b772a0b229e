{{/* Returns the fields of the pod's spec that come from the usual values. */}}
{{- define "cairn.podFields" -}}
{{- /* With --reuse-values, a release of an older chart has no podSecurityContext. */}}
{{- $given := .Values.podSecurityContext | default (dict "runAsUser" 10001 "runAsGroup" 10001 "fsGroup" 10001) }}
{{- $context := dict "runAsNonRoot" true "seccompProfile" (dict "type" "RuntimeDefault") }}
{{- $_ := set $context "fsGroupChangePolicy" "OnRootMismatch" }}
{{- range $name, $value := $given }}
  {{- if not (kindIs "invalid" $value) }}
    {{- $_ := set $context $name $value }}
  {{- end }}
{{- end }}
{{- $fields := dict "securityContext" $context }}
{{- range $name := list "imagePullSecrets" "nodeSelector" "tolerations" "priorityClassName" "serviceAccountName" }}
  {{- with index $.Values $name }}
    {{- $_ := set $fields $name . }}
  {{- end }}
{{- end }}
{{- toYaml $fields }}
{{- end }}

{{- define "cairn.securityContext" -}}
{{- $context := dict "allowPrivilegeEscalation" false "readOnlyRootFilesystem" true }}
{{- $_ := set $context "capabilities" (dict "drop" (list "ALL")) }}
{{- mergeOverwrite $context (.Values.securityContext | default dict) | toYaml }}
{{- end }}

{{- define "cairn.podLabels" -}}
{{- if pick .Values.podLabels "app.kubernetes.io/name" "app.kubernetes.io/instance" }}
  {{- fail "Remove app.kubernetes.io/name and app.kubernetes.io/instance from podLabels. They select the pods." }}
{{- end }}
{{- toYaml .Values.podLabels }}
{{- end }}

{{/* Adds the rule of one node for each machine to the value "affinity". */}}
{{- define "cairn.affinity" -}}
{{- $affinity := deepCopy (.Values.affinity | default dict) }}
{{- if not .Values.shareMachines }}
  {{- $selector := dict "matchLabels" (include "cairn.labels" . | fromYaml) }}
  {{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" $selector }}
  {{- $apart := $affinity.podAntiAffinity | default dict }}
  {{- $required := "requiredDuringSchedulingIgnoredDuringExecution" }}
  {{- $_ := set $apart $required (append (get $apart $required | default list) $term) }}
  {{- $_ := set $affinity "podAntiAffinity" $apart }}
{{- end }}
{{- with $affinity }}{{ toYaml . }}{{ end }}
{{- end }}
