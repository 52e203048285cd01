{{- if or (gt (len .Release.Name) 36) (not (regexMatch "^[a-z][-a-z0-9]*$" .Release.Name)) }}
{{- fail "the name of the release becomes a part of host names. Choose at most 36 small letters, digits and hyphens, and begin with a letter" }}
{{- end }}
{{- range $role, $values := dict "controller" .Values.controllers "broker" .Values.brokers }}
{{- $node := dict "root" $ "role" $role "values" $values }}
---
apiVersion: v1
kind: ConfigMap
metadata: {{- include "conclave.metadata" $node | nindent 2 }}
data:
  {{ $role }}.toml: | {{- include "conclave.settings" $node | trim | nindent 4 }}
  node.sh: | {{- $.Files.Get "files/node.sh" | trim | nindent 4 }}
  {{- range $pod, $uid := $.Values.replaceLostDisk }}
  replace-lost-disk.{{ $pod }}: {{ $uid | quote }}
  {{- end }}
---
apiVersion: v1
kind: Service
metadata: {{- include "conclave.metadata" $node | nindent 2 }}
spec:
  clusterIP: None
  # Nodes must find each other to become ready, and a broker that catches up still serves clients.
  publishNotReadyAddresses: true
  selector: {{- include "conclave.selector" $node | nindent 4 }}
  ports:
    {{- range $name, $port := include "conclave.ports" $node | fromYaml }}
    - {name: {{ $name }}, port: {{ $port }}, targetPort: {{ $name }}}
    {{- end }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{- include "conclave.metadata" $node | nindent 2 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "conclave.selector" $node | nindent 6 }}
---
{{ include "conclave.statefulSet" $node }}
{{- end }}
