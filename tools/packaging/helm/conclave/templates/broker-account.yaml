{{- $node := dict "root" . "role" "broker" }}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "conclave.metadata" $node | nindent 2 }}
  annotations: {{ toJson .Values.brokers.serviceAccountAnnotations }}
automountServiceAccountToken: false
{{- if .Values.brokers.rackLabel }}
---
# The init container of a broker reads the labels of its machine.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {{- include "conclave.globalMetadata" $node | nindent 2 }}
rules:
  - {apiGroups: [""], resources: [nodes], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {{- include "conclave.globalMetadata" $node | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ include "conclave.globalName" $node }}}
subjects:
  - {kind: ServiceAccount, name: {{ .Release.Name }}-broker, namespace: {{ .Release.Namespace | quote }}}
{{- end }}
