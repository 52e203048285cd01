{{/*
The pods of charts before version 0.3.0 read their settings from these ConfigMaps. Helm must neither
change nor delete them while such pods may restart. The first upgrade after the rollout removes them.
*/}}
{{- range $role := list "controller" "broker" }}
{{- $name := printf "%s-%s" $.Release.Name $role }}
{{- with $former := lookup "v1" "ConfigMap" $.Release.Namespace $name }}
{{- $set := lookup "apps/v1" "StatefulSet" $.Release.Namespace $name }}
{{- $isNew := dig "spec" "template" "metadata" "annotations" "checksum/settings" "" $set }}
{{- if not (and $isNew (eq $set.status.currentRevision $set.status.updateRevision)) }}
---
apiVersion: v1
kind: ConfigMap
metadata: {{- include "conclave.metadata" (dict "root" $ "role" $role) | nindent 2 }}
data: {{ toJson $former.data }}
{{- end }}
{{- end }}
{{- end }}
