{{/*
The templates with the argument "node" take a dictionary with these keys:
  root     the context of the chart
  role     "controller", "broker", or the name of another component
  values   .Values.controllers or .Values.brokers
*/}}

{{/* Selects the pods of a component. Argument: node. */}}
{{- define "conclave.selector" -}}
app.kubernetes.io/name: conclave
app.kubernetes.io/instance: {{ .root.Release.Name | quote }}
app.kubernetes.io/component: {{ .role }}
{{- end }}

{{/* The metadata of an object. Argument: node, and optionally "name" for the end of its name. */}}
{{- define "conclave.metadata" -}}
name: {{ .root.Release.Name }}-{{ .name | default .role }}
namespace: {{ .root.Release.Namespace | quote }}
labels:
  {{- include "conclave.selector" . | nindent 2 }}
  app.kubernetes.io/managed-by: {{ .root.Release.Service }}
  helm.sh/chart: {{ printf "%s-%s" .root.Chart.Name .root.Chart.Version | replace "+" "_" }}
{{- end }}

{{/* The name of an object that belongs to no namespace. Argument: node. */}}
{{- define "conclave.globalName" -}}
{{ .root.Release.Name }}-{{ .role }}.{{ .root.Release.Namespace }}
{{- end }}

{{- define "conclave.globalMetadata" -}}
name: {{ include "conclave.globalName" . }}
labels: {{ (include "conclave.metadata" . | fromYaml).labels | toJson }}
{{- end }}

{{/* The DNS name of the headless service of a role. Argument: node. */}}
{{- define "conclave.domain" -}}
{{ .root.Release.Name }}-{{ .role }}.{{ .root.Release.Namespace }}.svc.{{ .root.Values.clusterDomain }}
{{- end }}

{{/* The DNS name of a pod. Argument: node, and "id". */}}
{{- define "conclave.host" -}}
{{ .root.Release.Name }}-{{ .role }}-{{ .id }}.{{ include "conclave.domain" . }}
{{- end }}

{{/* The ports of a role, as YAML. Argument: node. */}}
{{- define "conclave.ports" -}}
{{- if eq .role "controller" -}}
{grpc: 7300, https: 7380}
{{- else -}}
{grpc: 7400, https: 7480, kafka: 9092}
{{- end }}
{{- end }}

{{/* The number of data volumes of a pod. Argument: node. */}}
{{- define "conclave.volumeCount" -}}
{{ .values.storage.volumes | default 1 | int }}
{{- end }}

{{/* The fields that all containers with Conclave's image share. Argument: node. */}}
{{- define "conclave.container" -}}
{{- $image := .root.Values.image -}}
image: {{ printf "%s:%s" $image.repository (.values.imageTag | default $image.tag | default .root.Chart.AppVersion) | quote }}
imagePullPolicy: {{ $image.pullPolicy }}
resources: {{- toYaml .values.resources | nindent 2 }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}

{{/* The fields that all pods share. Argument: the context of the chart. */}}
{{- define "conclave.pod" -}}
enableServiceLinks: false
securityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  # Otherwise Kubernetes would visit every file of a volume at each start.
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ . | quote }}
  {{- end }}
{{- end }}
{{- end }}

{{/* The machines on which a pod may run. Argument: .Values.controllers or .Values.brokers. */}}
{{- define "conclave.placement" -}}
nodeSelector: {{ toJson .nodeSelector }}
tolerations: {{ toJson .tolerations }}
{{- with .priorityClassName }}
priorityClassName: {{ . | quote }}
{{- end }}
{{- end }}
