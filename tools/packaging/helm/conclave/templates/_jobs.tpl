{{/*
The parts that the jobs share. The argument "job" is a node (see _helpers.tpl) whose role is the name
of a script in files/jobs. It has these further keys:
  hook    the events of Helm at which the job runs, if it is a hook
  rules   the permissions of the job, as YAML
  files   further files for /etc/conclave/config
*/}}

{{/* Argument: job, and optionally "name" and "weight". */}}
{{- define "conclave.jobMetadata" -}}
{{ include "conclave.metadata" . }}
{{- if .hook }}
annotations:
  helm.sh/hook: {{ .hook }}
  helm.sh/hook-weight: {{ .weight | default 0 | quote }}
  helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
  helm.sh/hook-output-log-policy: hook-failed
{{- end }}
{{- end }}

{{/* The end of the ConfigMap's name. A job must never read the files of another revision. Argument: job. */}}
{{- define "conclave.jobFiles" -}}
{{ .role }}-{{ print (toJson .files) .root.Chart.Version | sha256sum | trunc 8 }}
{{- end }}

{{/* The scripts, the service account and the permissions. Argument: job. */}}
{{- define "conclave.jobSupport" -}}
{{- $name := printf "%s-%s" .root.Release.Name .role -}}
apiVersion: v1
kind: ConfigMap
metadata: {{- include "conclave.jobMetadata" (set (pick . "root" "role" "hook") "name" (include "conclave.jobFiles" .)) | nindent 2 }}
data:
  {{- (.root.Files.Glob "files/{kubernetes.sh,jobs/*}").AsConfig | nindent 2 }}
  {{- range $file, $text := .files }}
  {{ $file }}: {{ toJson $text }}
  {{- end }}
---
apiVersion: v1
kind: ServiceAccount
metadata: {{- include "conclave.jobMetadata" . | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{- include "conclave.jobMetadata" . | nindent 2 }}
rules: {{- .rules | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{- include "conclave.jobMetadata" . | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}, namespace: {{ .root.Release.Namespace | quote }}}
{{- end }}

{{/* A job with its support. Argument: job, and "spec". */}}
{{- define "conclave.job" -}}
{{ include "conclave.jobSupport" . }}
---
{{- /* Kubernetes refuses changes to a job, so a job with other contents gets another name. */}}
{{- $name := printf "%s-%s" .role (sha256sum .spec | trunc 8) }}
apiVersion: batch/v1
kind: Job
metadata: {{- include "conclave.jobMetadata" (dict "root" .root "role" .role "hook" .hook "name" $name "weight" 1) | nindent 2 }}
spec: {{- .spec | nindent 2 }}
{{- end }}

{{/*
The template of the pod. It ends with the list of volumes, which the caller may continue.
Argument: job, and optionally "env" and "mounts".
*/}}
{{- define "conclave.jobPod" -}}
{{- $release := .root.Release -}}
metadata:
  labels: {{- include "conclave.selector" . | nindent 4 }}
  annotations: {{ toJson .values.podAnnotations }}
spec:
  {{- include "conclave.pod" .root | nindent 2 }}
  {{- include "conclave.placement" .root.Values.controllers | nindent 2 }}
  serviceAccountName: {{ $release.Name }}-{{ .role }}
  restartPolicy: Never
  containers:
    - name: {{ .role }}
      command: [bash, /etc/conclave/config/{{ .role }}.sh]
      workingDir: /tmp
      {{- include "conclave.container" . | nindent 6 }}
      env:
        - {name: RELEASE, value: {{ $release.Name | quote }}}
        - {name: NAMESPACE, value: {{ $release.Namespace | quote }}}
        {{- range $name, $value := .env }}
        - {name: {{ $name }}, value: {{ $value | quote }}}
        {{- end }}
      volumeMounts:
        - {name: config, mountPath: /etc/conclave/config, readOnly: true}
        - {name: work, mountPath: /tmp}
        {{- range .mounts }}
        - {{ toJson . }}
        {{- end }}
  volumes:
    - {name: config, configMap: {name: {{ $release.Name }}-{{ include "conclave.jobFiles" . }}}}
    # No key reaches the disk of the machine.
    - {name: work, emptyDir: {medium: Memory}}
{{- end }}

{{/* The variables of files/jobs/certificates.sh. Argument: the context of the chart. */}}
{{- define "conclave.issuerEnv" -}}
{{- $console := .Values.console | default dict }}
{{- $hosts := concat (list "localhost" (include "conclave.domain" (dict "root" . "role" "console"))) ($console.hostNames | default list) -}}
SERVICE_DOMAIN: {{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
VALID_DAYS: {{ .Values.certificates.validDays }}
EXTERNAL_HOST: "{{ if .Values.external.enabled }}{{ .Values.external.host }}{{ end }}"
CONSOLE_HOSTS: "{{ if and $console.enabled (not $console.tlsSecret) }}{{ join "," $hosts }}{{ end }}"
{{- end }}

{{/* No job may change or delete the authority. Argument: the name of the release. */}}
{{- define "conclave.issuerRules" -}}
- {apiGroups: [""], resources: [secrets], resourceNames: [{{ . }}-authority], verbs: [get]}
- apiGroups: [""]
  resources: [secrets]
  resourceNames: [{{ . }}-controller-tls, {{ . }}-broker-tls, {{ . }}-console-tls, {{ . }}-admin]
  verbs: [get, update]
{{- end }}
