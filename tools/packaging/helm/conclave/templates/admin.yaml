{{- if .Values.admin.enabled }}
{{- $node := dict "root" . "role" "admin" "values" .Values.admin }}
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
      terminationGracePeriodSeconds: 1
      containers:
        - name: admin
          # The operator runs commands here with "kubectl exec".
          command: [sleep, infinity]
          {{- include "conclave.container" $node | nindent 10 }}
          env:
            - {name: CONCLAVE_CLIENT_CONFIG, value: /etc/conclave/admin/client.toml}
          volumeMounts:
            - {name: admin, mountPath: /etc/conclave/admin, readOnly: true}
      volumes:
        - name: admin
          secret: {secretName: {{ .Release.Name }}-admin, defaultMode: 288}  # 0440
{{- end }}
