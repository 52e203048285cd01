{{/* This job sets the bucket and applies the clusterFile. */}}
{{- define "conclave.configureRules" -}}
- {apiGroups: [apps], resources: [statefulsets], resourceNames: [{{ . }}-broker], verbs: [get]}
{{- end }}

{{- define "conclave.configureJob" -}}
backoffLimit: 2
activeDeadlineSeconds: 3600
ttlSecondsAfterFinished: 3600
template:
  {{- include "conclave.jobPod" . | nindent 2 }}
      - {name: admin, secret: {secretName: {{ .root.Release.Name }}-admin, defaultMode: 288}}  # 0440
{{- end }}

{{- if or .Values.bucket.url .Values.clusterFile }}
{{- $env := dict "BROKERS" .Values.brokers.replicas "BUCKET_URL" .Values.bucket.url "CONCLAVE_CLIENT_CONFIG" "/etc/conclave/admin/client.toml" }}
{{- $job := dict "root" . "role" "configure" "values" .Values.jobs "env" $env "files" (dict "cluster.toml" .Values.clusterFile) }}
{{- $_ := set $job "hook" "post-install,post-upgrade,post-rollback" }}
{{- $_ := set $job "mounts" (list (dict "name" "admin" "mountPath" "/etc/conclave/admin" "readOnly" true)) }}
{{- $_ := set $job "rules" (include "conclave.configureRules" .Release.Name) }}
{{ include "conclave.job" (set $job "spec" (include "conclave.configureJob" $job)) }}
{{- end }}
