{{/*
The configuration file that the pods of a role share. files/node.sh adds the settings that differ
between them. The file does not depend on the number of brokers, so a new broker restarts no pod.
Argument: node (see _helpers.tpl).
*/}}
{{- define "conclave.settings" -}}
{{- $ports := include "conclave.ports" . | fromYaml }}
{{- $settings := dict "tls.dir" "/run/conclave/tls" }}
{{- $_ := set $settings "listener" (printf "0.0.0.0:%v" $ports.grpc) }}
{{- $_ := set $settings "http.listener" (printf "0.0.0.0:%v" $ports.https) }}
{{- $controllers := list }}
{{- range $index := until (int .root.Values.controllers.replicas) }}
  {{- $host := include "conclave.host" (dict "root" $.root "role" "controller" "id" (add1 $index)) }}
  {{- $prefix := eq $.role "controller" | ternary (printf "%d@" (add1 $index)) "" }}
  {{- $controllers = append $controllers (printf "%s%s:7300" $prefix $host) }}
{{- end }}
{{- $directories := list }}
{{- range $index := until (include "conclave.volumeCount" . | int) }}
  {{- $directories = append $directories (printf "/var/lib/conclave/data-%d/data" (add1 $index)) }}
{{- end }}
{{- if eq .role "controller" }}
  {{- $_ := set $settings "data.dir" (first $directories) }}
  {{- $_ := set $settings "controller.bootstrap" (join "," $controllers) }}
{{- else }}
  {{- $_ := set $settings "data.dirs" $directories }}
  {{- $_ := set $settings "controllers" $controllers }}
  {{- $_ := set $settings "kafka.listener" (printf "0.0.0.0:%v" $ports.kafka) }}
  {{- if .root.Values.external.enabled }}
    {{- $_ := set $settings "listeners" "external=kafka://0.0.0.0:9094,external-grpc=grpc://0.0.0.0:7404" }}
  {{- end }}
{{- end }}

{{- $reserved := list "node.id" "broker.id" "data.dir" "listeners" "advertised.listener" "advertised.listeners" "kafka.advertised.listener" }}
{{- range $key, $value := .values.settings }}
  {{- if eq $key "security.insecure" }}
    {{- fail (printf "%ss.settings has security.insecure, but this chart installs only secured clusters. Remove the setting" $.role) }}
  {{- else if or (hasKey $settings $key) (has $key $reserved) }}
    {{- fail (printf "%ss.settings has %s, which the chart sets itself. Remove the setting" $.role $key) }}
  {{- end }}
  {{- $_ := set $settings $key $value }}
{{- end }}
{{- if and (eq .role "broker") .root.Values.bucket.url (not (hasKey $settings "bucket.allowed")) }}
  {{- $_ := set $settings "bucket.allowed" (include "conclave.bucketPlace" .root.Values.bucket.url) }}
{{- end }}
{{- range $key, $value := $settings }}
{{ toJson $key }} = {{ toJson $value }}
{{- end }}
{{- end }}

{{/* The directory or the endpoint of a bucket. Argument: its URL. */}}
{{- define "conclave.bucketPlace" -}}
{{- if hasPrefix "file://" . -}}
{{ trimPrefix "file://" . }}
{{- else if contains "endpoint=" . -}}
{{ regexFind "endpoint=[^&]*" . | trimPrefix "endpoint=" }}
{{- else -}}
https://s3.{{ regexFind "region=[^&]*" . | trimPrefix "region=" }}.amazonaws.com
{{- end }}
{{- end }}
