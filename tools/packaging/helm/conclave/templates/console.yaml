{{- $values := .Values.console | default dict }}
{{- if $values.enabled }}
{{- $node := dict "root" . "role" "console" "values" (merge (dict) $values (dict "resources" dict)) }}
{{- $name := .Release.Name }}
apiVersion: v1
kind: ConfigMap
metadata: {{- include "conclave.metadata" $node | nindent 2 }}
data:
  client.toml: |
    bootstrap = "{{ include "conclave.domain" (dict "root" . "role" "broker") }}:7400"
    ca.file = "/etc/conclave/authority/ca.crt"
---
apiVersion: v1
kind: Service
metadata: {{- include "conclave.metadata" $node | nindent 2 }}
spec:
  selector: {{- include "conclave.selector" $node | nindent 4 }}
  ports:
    - {name: console, port: 7500, targetPort: console, appProtocol: https}
---
apiVersion: apps/v1
kind: Deployment
metadata: {{- include "conclave.metadata" $node | nindent 2 }}
spec:
  replicas: 1
  selector:
    matchLabels: {{- include "conclave.selector" $node | nindent 6 }}
  template:
    metadata:
      labels: {{- include "conclave.selector" $node | nindent 8 }}
    spec:
      {{- include "conclave.pod" . | nindent 6 }}
      {{- include "conclave.placement" .Values.controllers | nindent 6 }}
      automountServiceAccountToken: false
      containers:
        - name: console
          command: [conclave, --client-config, /etc/conclave/config/client.toml, console]
          args:
            - --listen=0.0.0.0:7500
            - --tls-dir=/etc/conclave/tls
            {{- if $values.readOnly }}
            - --read-only
            {{- end }}
            {{- range $values.hostNames }}
            - {{ print "--host-name=" . | quote }}
            {{- end }}
            {{- range $values.extraArgs }}
            - {{ quote . }}
            {{- end }}
          {{- include "conclave.container" $node | nindent 10 }}
          ports:
            - {name: console, containerPort: 7500}
          # /livez does not depend on the cluster, so the console stays reachable during an outage.
          livenessProbe:
            httpGet: {scheme: HTTPS, port: console, path: /livez}
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 6
          readinessProbe:
            httpGet: {scheme: HTTPS, port: console, path: /livez}
            periodSeconds: 5
            timeoutSeconds: 5
          volumeMounts:
            - {name: config, mountPath: /etc/conclave/config, readOnly: true}
            - {name: authority, mountPath: /etc/conclave/authority, readOnly: true}
            - {name: tls, mountPath: /etc/conclave/tls, readOnly: true}
            {{- if $values.extraSecret }}
            - {name: secret, mountPath: /etc/conclave/secret, readOnly: true}
            {{- end }}
      volumes:
        {{- with $values.extraSecret }}
        - name: secret
          secret: {secretName: {{ quote . }}, defaultMode: 288}
        {{- end }}
        - name: config
          configMap: {name: {{ $name }}-console}
        # The pod gets only this one file of the brokers' secret, and none of their keys.
        - name: authority
          secret:
            secretName: {{ $name }}-broker-tls
            defaultMode: 288  # 0440
            items: [{key: broker-1.ca.crt, path: ca.crt}]
        - name: tls
          secret:
            secretName: {{ $values.tlsSecret | default (print $name "-console-tls") | quote }}
            defaultMode: 288
            items: [{key: tls.crt, path: tls.crt}, {key: tls.key, path: tls.key}]
{{- end }}
