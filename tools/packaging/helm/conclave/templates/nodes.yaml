apiVersion: v1
kind: ConfigMap
metadata: {{- include "conclave.metadata" (dict "root" . "role" "lost-disks") | nindent 2 }}
data: {{ toJson .Values.replaceLostDisk }}
{{- range $role, $values := dict "controller" .Values.controllers "broker" .Values.brokers }}
{{- $node := dict "root" $ "role" $role "values" $values }}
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
