{{- $job := dict "root" . "role" "renew" "values" .Values.jobs "env" (include "conclave.issuerEnv" . | fromYaml) }}
{{- include "conclave.jobSupport" (set $job "rules" (include "conclave.issuerRules" .Release.Name)) }}
---
apiVersion: batch/v1
kind: CronJob
metadata: {{- include "conclave.metadata" $job | nindent 2 }}
spec:
  schedule: {{ .Values.certificates.schedule | quote }}
  concurrencyPolicy: Forbid
  successfulJobsHistoryLimit: 1
  jobTemplate:
    spec:
      backoffLimit: 3
      activeDeadlineSeconds: 3600
      template: {{- include "conclave.jobPod" $job | nindent 8 }}
