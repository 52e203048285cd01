{{/* This job checks the settings, issues certificates and empties a broker, before any pod changes. */}}
{{- define "conclave.prepareRules" -}}
{{ include "conclave.issuerRules" . }}
- {apiGroups: [""], resources: [secrets, configmaps], verbs: [create]}
- {apiGroups: [""], resources: [configmaps], resourceNames: [{{ . }}-founding], verbs: [get]}
- {apiGroups: [""], resources: [pods, persistentvolumeclaims], verbs: [list]}
- {apiGroups: [apps], resources: [statefulsets], verbs: [list]}
- {apiGroups: [apps], resources: [statefulsets], resourceNames: [{{ . }}-controller, {{ . }}-broker], verbs: [get, patch]}
{{- end }}

{{/* Checks the settings of a role with its own image and its extra volumes. Argument: node. */}}
{{- define "conclave.checkContainer" -}}
name: check-{{ .role }}
command: [bash, /etc/conclave/config/node.sh, check]
{{ include "conclave.container" (dict "root" .root "values" (merge (pick .values "imageTag") .root.Values.jobs)) }}
env:
  {{- include "conclave.nodeEnv" . | nindent 2 }}
  - {name: POD_NAME, value: {{ .root.Release.Name }}-{{ .role }}-1}
volumeMounts:
  - {name: config, mountPath: /etc/conclave/config, readOnly: true}
  - {name: run-{{ .role }}, mountPath: /run/conclave}
  {{- range .values.extraVolumeMounts }}
  - {{ merge (dict "name" (print $.role "-" .name)) . | toJson }}
  {{- end }}
{{- end }}

{{- define "conclave.prepareJob" -}}
backoffLimit: 0
activeDeadlineSeconds: 86400
ttlSecondsAfterFinished: 3600
template:
  {{- include "conclave.jobPod" . | nindent 2 }}
      {{- range $node := .nodes }}
      - {name: run-{{ .role }}, emptyDir: {medium: Memory}}
      {{- range .values.extraVolumes }}
      - {{ merge (dict "name" (print $node.role "-" .name)) . | toJson }}
      {{- end }}
      {{- end }}
    initContainers:
      {{- range .nodes }}
      - {{ include "conclave.checkContainer" . | indent 8 | trim }}
      {{- end }}
{{- end }}

{{- $env := include "conclave.issuerEnv" . | fromYaml }}
{{- /* The URL determines bucket.allowed, unless the operator has set it. */}}
{{- $_ := set $env "ONLY_BUCKET_URL" (hasKey (.Values.brokers.settings | default dict) "bucket.allowed" | ternary "" .Values.bucket.url) }}
{{- $files := dict "node.sh" (.Files.Get "files/node.sh") }}
{{- $nodes := list }}
{{- range $role, $values := dict "controller" .Values.controllers "broker" .Values.brokers }}
  {{- $node := dict "root" $ "role" $role "values" $values }}
  {{- $nodes = append $nodes $node }}
  {{- $_ := set $files (print $role ".toml") (include "conclave.settings" $node) }}
  {{- $_ := set $env (print (upper $role) "S") $values.replicas }}
  {{- $_ := set $env (print (upper $role) "_VOLUMES") (include "conclave.volumeCount" $node) }}
  {{- $_ := set $env (print (upper $role) "_CHECKSUM") (include "conclave.settings" $node | sha256sum) }}
{{- end }}
{{- $job := dict "root" . "role" "prepare" "values" .Values.jobs "env" $env "files" $files "nodes" $nodes }}
{{- $_ := set $job "hook" "pre-install,pre-upgrade,pre-rollback" }}
{{- $_ := set $job "rules" (include "conclave.prepareRules" .Release.Name) }}
{{ include "conclave.job" (set $job "spec" (include "conclave.prepareJob" $job)) }}
