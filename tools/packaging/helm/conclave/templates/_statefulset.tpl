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
        # The settings and the scripts are a part of the pod, so a pod of the old revision keeps its own.
        checksum/settings: {{ include "conclave.settings" . | sha256sum | quote }}
        conclave/{{ .role }}.toml: {{ include "conclave.settings" . | toJson }}
        conclave/node.sh: {{ .root.Files.Get "files/node.sh" | toJson }}
        conclave/kubernetes.sh: {{ .root.Files.Get "files/kubernetes.sh" | toJson }}
        {{- with .values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      {{- include "conclave.pod" .root | nindent 6 }}
      {{- include "conclave.placement" .values | nindent 6 }}
      {{- if eq .role "broker" }}
      serviceAccountName: {{ .root.Release.Name }}-broker
      # Kubernetes fills in this old name of the field. A rollback removes it only if the chart has set it.
      serviceAccount: {{ .root.Release.Name }}-broker
      {{- end }}
      automountServiceAccountToken: false
      # After SIGTERM, a broker hands its leaderships over and closes its logs.
      terminationGracePeriodSeconds: 150
      affinity:
        podAntiAffinity: {{- include "conclave.antiAffinity" . | nindent 10 }}
      initContainers:
        - name: format
          command: [bash, /etc/conclave/config/node.sh, format]
          {{- include "conclave.nodeContainer" . | nindent 10 }}
            - {name: lost-disks, mountPath: /etc/conclave/lost-disks, readOnly: true}
            {{- if .values.rackLabel }}
            - {name: account, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true}
            {{- end }}
      containers:
        - name: {{ .role }}
          command: [bash, /etc/conclave/config/node.sh, run]
          {{- include "conclave.nodeContainer" . | nindent 10 }}
          {{- include "conclave.portsAndProbes" . | nindent 10 }}
          {{- if and (eq .role "broker") .root.Values.bucket.credentialsSecret }}
          envFrom: [{secretRef: {name: {{ .root.Values.bucket.credentialsSecret | quote }}}}]
          {{- end }}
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

{{/* The variables for files/node.sh that are the same in all pods of a role. */}}
{{- define "conclave.nodeEnv" -}}
- {name: ROLE, value: {{ .role }}}
- {name: RELEASE, value: {{ .root.Release.Name | quote }}}
- {name: NAMESPACE, value: {{ .root.Release.Namespace | quote }}}
- {name: DOMAIN, value: {{ include "conclave.domain" . }}}
{{- $external := .root.Values.external }}
{{- if and (eq .role "broker") $external.enabled }}
{{- $ports := eq $external.type "NodePort" | ternary $external.nodePortBase (dict "kafka" 9094 "grpc" 7404) }}
- {name: EXTERNAL_TYPE, value: {{ $external.type }}}
- {name: EXTERNAL_HOST, value: {{ $external.host | quote }}}
- {name: EXTERNAL_KAFKA_PORT, value: {{ int $ports.kafka | quote }}}
- {name: EXTERNAL_GRPC_PORT, value: {{ int $ports.grpc | quote }}}
{{- end }}
{{- end }}

{{/* The fields that both containers of a node share. They end with the list of mounts. */}}
{{- define "conclave.nodeContainer" -}}
{{ include "conclave.container" . }}
env:
  {{- include "conclave.nodeEnv" . | nindent 2 }}
  - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
  - {name: POD_UID, valueFrom: {fieldRef: {fieldPath: metadata.uid}}}
  {{- if and .values.rackLabel (not .values.settings.rack) }}
  - {name: RACK_LABEL, value: {{ .values.rackLabel | quote }}}
  - {name: MACHINE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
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
  downwardAPI:
    items:
      {{- range list (print .role ".toml") "node.sh" "kubernetes.sh" }}
      - {path: {{ . }}, fieldRef: {fieldPath: "metadata.annotations['conclave/{{ . }}']"}}
      {{- end }}
- name: lost-disks
  configMap: {name: {{ .root.Release.Name }}-lost-disks, optional: true}
{{- if .values.rackLabel }}
- name: account
  projected:
    sources:
      - serviceAccountToken: {path: token}
      - configMap: {name: kube-root-ca.crt}
{{- end }}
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
