{{/*
The job "prepare" creates the ConfigMap RELEASE-founding with the initial voters. The chart never
renders it, so no upgrade, rollback or reinstallation brings the voters back. This job empties the
ConfigMap for good when all controllers have formatted their volumes. It can be repeated without harm.

The job is not a hook, because "helm install --wait" runs hooks only after the pods are ready.
*/}}
{{- define "conclave.endFoundingRules" -}}
- apiGroups: [""]
  resources: [pods]
  resourceNames:
    {{- range until (int .Values.controllers.replicas) }}
    - {{ $.Release.Name }}-controller-{{ add1 . }}
    {{- end }}
  verbs: [get]
- {apiGroups: [""], resources: [configmaps], resourceNames: [{{ .Release.Name }}-founding], verbs: [get, patch]}
{{- end }}

{{- define "conclave.endFoundingJob" -}}
backoffLimit: 30
template: {{- include "conclave.jobPod" . | nindent 2 }}
{{- end }}

{{- $job := dict "root" . "role" "end-founding" "values" .Values.jobs "env" (dict "CONTROLLERS" .Values.controllers.replicas) }}
{{- $_ := set $job "rules" (include "conclave.endFoundingRules" .) }}
{{ include "conclave.job" (set $job "spec" (include "conclave.endFoundingJob" $job)) }}
