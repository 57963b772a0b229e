{{/* Returns the fields of the pod's spec that come from the usual values. */}}
{{- define "operator.podFields" -}}
{{- /* With --reuse-values, a release of an older chart has no podSecurityContext. */}}
{{- $given := .Values.podSecurityContext | default (dict "runAsUser" 10001 "runAsGroup" 10001) }}
{{- $context := dict "runAsNonRoot" true "seccompProfile" (dict "type" "RuntimeDefault") }}
{{- range $name, $value := $given }}
  {{- if not (kindIs "invalid" $value) }}
    {{- $_ := set $context $name $value }}
  {{- end }}
{{- end }}
{{- $fields := dict "securityContext" $context }}
{{- range $name := list "imagePullSecrets" "nodeSelector" "tolerations" "priorityClassName" "affinity" }}
  {{- with index $.Values $name }}
    {{- $_ := set $fields $name . }}
  {{- end }}
{{- end }}
{{- toYaml $fields }}
{{- end }}

{{- define "operator.securityContext" -}}
{{- $context := dict "allowPrivilegeEscalation" false "readOnlyRootFilesystem" true }}
{{- $_ := set $context "capabilities" (dict "drop" (list "ALL")) }}
{{- mergeOverwrite $context (.Values.securityContext | default dict) | toYaml }}
{{- end }}

{{- define "operator.podLabels" -}}
{{- if pick .Values.podLabels "app.kubernetes.io/name" "app.kubernetes.io/instance" }}
  {{- fail "Remove app.kubernetes.io/name and app.kubernetes.io/instance from podLabels. They select the pods." }}
{{- end }}
{{- toYaml .Values.podLabels }}
{{- end }}
