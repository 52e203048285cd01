{{/* The StatefulSet of a role. All templates here have the argument node (see _helpers.tpl). */}}
{{- define "conclave.statefulSet" -}}
apiVersion: apps/v1
kind: StatefulSet
metadata: {{- include "conclave.metadata" . | nindent 2 }}
spec:
  replicas: {{ int .values.replicas }}
  # The number in the name of a pod is the id of its node.
  ordinals: {start: 1}
  serviceName: {{ .root.Release.Name }}-{{ .role }}
  # A pod becomes ready only together with others, so none may wait for its predecessor.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "conclave.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "conclave.selector" . | nindent 8 }}
      annotations:
        # New settings restart the pods one by one.
        checksum/config: {{ print (include "conclave.settings" .) (.root.Files.Get "files/node.sh") | sha256sum | quote }}
        {{- with .values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      {{- include "conclave.pod" .root | nindent 6 }}
      {{- include "conclave.placement" .values | nindent 6 }}
      automountServiceAccountToken: false
      # After SIGTERM, a broker hands its leaderships over and closes its logs.
      terminationGracePeriodSeconds: 150
      affinity:
        podAntiAffinity: {{- include "conclave.antiAffinity" . | nindent 10 }}
      initContainers:
        - name: format
          command: [/bin/sh, /etc/conclave/config/node.sh, format]
          {{- include "conclave.nodeContainer" . | nindent 10 }}
      containers:
        - name: {{ .role }}
          command: [/bin/sh, /etc/conclave/config/node.sh, run]
          {{- include "conclave.nodeContainer" . | nindent 10 }}
          {{- include "conclave.portsAndProbes" . | nindent 10 }}
      volumes: {{- include "conclave.volumes" . | nindent 8 }}
  volumeClaimTemplates:
    {{- range $index := until (include "conclave.volumeCount" . | int) }}
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data-{{ add1 $index }}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $.values.storage.className }}
        storageClassName: {{ . | quote }}
        {{- end }}
        resources:
          requests:
            storage: {{ $.values.storage.size | quote }}
    {{- end }}
{{- end }}

{{- define "conclave.antiAffinity" -}}
{{- $peers := dict "matchLabels" (include "conclave.selector" . | fromYaml) | toJson -}}
preferredDuringSchedulingIgnoredDuringExecution:
  - weight: 50
    podAffinityTerm:
      topologyKey: topology.kubernetes.io/zone
      labelSelector: {{ $peers }}
{{- if eq .values.antiAffinity "preferred" }}
  - weight: 100
    podAffinityTerm:
      topologyKey: kubernetes.io/hostname
      labelSelector: {{ $peers }}
{{- else }}
requiredDuringSchedulingIgnoredDuringExecution:
  - topologyKey: kubernetes.io/hostname
    labelSelector: {{ $peers }}
{{- end }}
{{- end }}

{{/* The fields that both containers of a node share. files/node.sh reads the variables. */}}
{{- define "conclave.nodeContainer" -}}
{{ include "conclave.container" . }}
env:
  - {name: ROLE, value: {{ .role }}}
  - {name: RELEASE, value: {{ .root.Release.Name | quote }}}
  - {name: NAMESPACE, value: {{ .root.Release.Namespace | quote }}}
  - {name: DOMAIN, value: {{ include "conclave.domain" . }}}
  - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
  - {name: POD_UID, valueFrom: {fieldRef: {fieldPath: metadata.uid}}}
  {{- $external := .root.Values.external }}
  {{- if and (eq .role "broker") $external.enabled }}
  {{- $ports := eq $external.type "NodePort" | ternary $external.nodePortBase (dict "kafka" 9094 "grpc" 7404) }}
  - {name: EXTERNAL_TYPE, value: {{ $external.type }}}
  - {name: EXTERNAL_HOST, value: {{ $external.host | quote }}}
  - {name: EXTERNAL_KAFKA_PORT, value: {{ int $ports.kafka | quote }}}
  - {name: EXTERNAL_GRPC_PORT, value: {{ int $ports.grpc | quote }}}
  {{- end }}
# No mount has a subPath, because Kubernetes would not renew its files.
volumeMounts:
  - {name: config, mountPath: /etc/conclave/config, readOnly: true}
  - {name: tls, mountPath: /etc/conclave/tls, readOnly: true}
  {{- if eq .role "controller" }}
  - {name: founding, mountPath: /etc/conclave/founding, readOnly: true}
  {{- end }}
  - {name: run, mountPath: /run/conclave}
  {{- range $index := until (include "conclave.volumeCount" . | int) }}
  - {name: data-{{ add1 $index }}, mountPath: /var/lib/conclave/data-{{ add1 $index }}}
  {{- end }}
  {{- range .values.extraVolumeMounts }}
  - {{ toJson . }}
  {{- end }}
{{- end }}

{{- define "conclave.volumes" -}}
- name: config
  configMap: {name: {{ .root.Release.Name }}-{{ .role }}}
- name: tls
  secret: {secretName: {{ .root.Release.Name }}-{{ .role }}-tls, defaultMode: 288}  # 0440
{{- if eq .role "controller" }}
- name: founding
  configMap: {name: {{ .root.Release.Name }}-founding, optional: true}
{{- end }}
- name: run
  emptyDir: {}
{{- range .values.extraVolumes }}
- {{ toJson . }}
{{- end }}
{{- end }}

{{- define "conclave.portsAndProbes" -}}
ports:
  {{- range $name, $port := include "conclave.ports" . | fromYaml }}
  - {name: {{ $name }}, containerPort: {{ $port }}}
  {{- end }}
  {{- if and (eq .role "broker") .root.Values.external.enabled }}
  - {name: external-kafka, containerPort: 9094}
  - {name: external-grpc, containerPort: 7404}
  {{- end }}
# A node may take a day to start. A restart would only begin its recovery again.
startupProbe:
  httpGet: {scheme: HTTPS, port: https, path: /livez}
  periodSeconds: 5
  timeoutSeconds: 5
  failureThreshold: 17280
# /livez does not depend on other nodes, or on replicas that catch up. Kubernetes restarts a node
# that has not answered for five minutes.
livenessProbe:
  httpGet: {scheme: HTTPS, port: https, path: /livez}
  periodSeconds: 10
  timeoutSeconds: 10
  failureThreshold: 30
# A rollout or an eviction takes the next broker only when all replicas of this one are in sync.
readinessProbe:
  httpGet: {scheme: HTTPS, port: https, path: {{ eq .role "broker" | ternary "/readyz?in-sync=1" "/readyz" | quote }}}
  periodSeconds: 5
  timeoutSeconds: 5
  failureThreshold: 2
{{- end }}
