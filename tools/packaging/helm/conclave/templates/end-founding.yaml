{{/*
The operator creates the ConfigMap RELEASE-founding with the initial voters. The chart never renders
it, so no upgrade, rollback or reinstallation brings the voters back. This job empties the ConfigMap
for good when all controllers have formatted their volumes. It can be repeated without harm.

The job is not a hook, because "helm install --wait" runs hooks only after the pods are ready.
*/}}
{{- define "conclave.endFoundingJob" -}}
{{- $name := .root.Release.Name -}}
backoffLimit: 30
template:
  metadata:
    labels: {{- include "conclave.selector" . | nindent 6 }}
  spec:
    {{- include "conclave.pod" .root | nindent 4 }}
    {{- include "conclave.placement" .root.Values.controllers | nindent 4 }}
    serviceAccountName: {{ $name }}-end-founding
    restartPolicy: OnFailure
    initContainers:
      - name: wait-for-controllers
        {{- include "conclave.kubectlContainer" . | nindent 8 }}
        args:
          - wait
          - --for=condition=Initialized
          - --timeout=24h
          {{- range .pods }}
          - pod/{{ . }}
          {{- end }}
    containers:
      - name: remove-voters
        {{- include "conclave.kubectlContainer" . | nindent 8 }}
        args:
          - patch
          - configmap/{{ $name }}-founding
          - --type=merge
          - '--patch={"data": null, "binaryData": null, "immutable": true}'
{{- end }}

{{- define "conclave.kubectlContainer" -}}
image: {{ .root.Values.kubectlImage | quote }}
command: [kubectl]
resources:
  requests: {cpu: 10m, memory: 64Mi}
  limits: {cpu: 500m, memory: 256Mi}
{{ include "conclave.restrictedContainer" . }}
{{- end }}

{{- $pods := list }}
{{- range $index := until (int .Values.controllers.replicas) }}
{{- $pods = append $pods (printf "%s-controller-%d" $.Release.Name (add1 $index)) }}
{{- end }}
{{- $node := dict "root" . "role" "end-founding" "pods" $pods }}
apiVersion: v1
kind: ServiceAccount
metadata: {{- include "conclave.metadata" $node | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{- include "conclave.metadata" $node | nindent 2 }}
rules:
  - apiGroups: [""]
    resources: [pods]
    resourceNames: {{ toJson $pods }}
    verbs: [get, list, watch]
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [{{ .Release.Name }}-founding]
    verbs: [get, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{- include "conclave.metadata" $node | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ .Release.Name }}-end-founding}
subjects:
  - {kind: ServiceAccount, name: {{ .Release.Name }}-end-founding, namespace: {{ .Release.Namespace | quote }}}
---
{{- $job := include "conclave.endFoundingJob" $node }}
{{- /* Kubernetes refuses changes to a job, so a job with other contents gets another name. */}}
{{- $_ := set $node "name" (printf "end-founding-%s" (sha256sum $job | trunc 8)) }}
apiVersion: batch/v1
kind: Job
metadata: {{- include "conclave.metadata" $node | nindent 2 }}
spec: {{- $job | nindent 2 }}
