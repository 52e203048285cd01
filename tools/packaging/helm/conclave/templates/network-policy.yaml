{{/* A rule without peers would admit everybody, so an empty list gives no rule. Argument: peers, then ports. */}}
{{- define "conclave.ingressRule" -}}
{{- if first . }}
- from: {{ first . | toJson }}
  ports:
    {{- range rest . }}
    - port: {{ . }}
    {{- end }}
{{- end }}
{{- end }}

{{- $policy := .Values.networkPolicy }}
{{- if $policy.enabled }}
{{- range $role := list "controller" "broker" "console" }}
{{- $node := dict "root" $ "role" $role }}
{{- $release := omit (include "conclave.selector" $node | fromYaml) "app.kubernetes.io/component" }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "conclave.metadata" $node | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- include "conclave.selector" $node | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - from: [{podSelector: {matchLabels: {{ toJson $release }}}}]
    {{- if eq $role "controller" }}
    {{- include "conclave.ingressRule" (list $policy.monitoring 7380) | indent 4 }}
    {{- else if eq $role "console" }}
    {{- include "conclave.ingressRule" (list (concat $policy.console $policy.monitoring | uniq) 7500) | indent 4 }}
    {{- else }}
    {{- include "conclave.ingressRule" (list $policy.monitoring 7480) | indent 4 }}
    {{- include "conclave.ingressRule" (list $policy.clients 7400 9092) | indent 4 }}
    {{- if $.Values.external.enabled }}
    - ports: [{port: 7404}, {port: 9094}]
    {{- end }}
    {{- end }}
{{- end }}
{{- end }}
