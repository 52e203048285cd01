{{- $external := .Values.external }}
{{- if $external.enabled }}
{{- if not $external.host }}
{{- fail "external.host is empty. Set the name at which clients reach a broker, such as broker-{id}.example.com" }}
{{- else if and (eq $external.type "LoadBalancer") (not (contains "{id}" $external.host)) }}
{{- fail "each broker has its own load balancer, so external.host must contain {id}, as in broker-{id}.example.com" }}
{{- end }}
{{- range $index := until (int .Values.brokers.replicas) }}
{{- $id := add1 $index }}
{{- $node := dict "root" $ "role" "broker" "name" (printf "broker-%d-external" $id) }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "conclave.metadata" $node | nindent 2 }}
  {{- with $external.annotations }}
  annotations:
    {{- range $key, $value := . }}
    {{ $key | quote }}: {{ replace "{id}" (toString $id) $value | quote }}
    {{- end }}
  {{- end }}
spec:
  type: {{ $external.type }}
  externalTrafficPolicy: {{ $external.trafficPolicy }}
  # A broker with a replica that catches up is not ready, but it still leads other partitions.
  publishNotReadyAddresses: true
  selector:
    {{- include "conclave.selector" $node | nindent 4 }}
    statefulset.kubernetes.io/pod-name: {{ $.Release.Name }}-broker-{{ $id }}
  ports:
    {{- range $name, $port := dict "kafka" 9094 "grpc" 7404 }}
    - name: {{ $name }}
      port: {{ $port }}
      targetPort: external-{{ $name }}
      {{- if eq $external.type "NodePort" }}
      nodePort: {{ add (get $external.nodePortBase $name) $id }}
      {{- end }}
    {{- end }}
{{- end }}
{{- end }}
