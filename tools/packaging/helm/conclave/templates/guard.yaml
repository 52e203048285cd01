{{/*
"kubectl apply" and "kubectl scale" do not wait for the job "prepare". This policy refuses fewer pods
and other settings until that job has noted them on the StatefulSet. A scale has no annotations.
*/}}
{{- if and .Values.guard.enabled (semverCompare ">=1.30.0-0" .Capabilities.KubeVersion.Version) }}
{{- $node := dict "root" . "role" "guard" }}
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {{- include "conclave.globalMetadata" $node | nindent 2 }}
spec:
  matchConstraints:
    namespaceSelector:
      matchLabels: {kubernetes.io/metadata.name: {{ .Release.Namespace | quote }}}
    resourceRules:
      - apiGroups: [apps]
        apiVersions: [v1]
        operations: [UPDATE]
        resources: [statefulsets, statefulsets/scale]
        resourceNames: [{{ .Release.Name }}-controller, {{ .Release.Name }}-broker]
  variables:
    - {name: replicas, expression: "object.spec.?replicas.orValue(0)"}
    - {name: settings, expression: "object.spec.?template.?metadata.?annotations[?'checksum/settings'].orValue('')"}
    # A stopped StatefulSet does not show how many nodes the cluster has.
    - name: nodes
      expression: >-
        oldObject.spec.?replicas.orValue(0) > 0 ? oldObject.spec.replicas :
        int(oldObject.metadata.?annotations[?'conclave/prepared-replicas'].orValue(
        request.name.endsWith('-broker') ? '{{ .Values.brokers.replicas }}' : '{{ .Values.controllers.replicas }}'))
  validations:
    # Zero pods stop the whole cluster, which removes no node from it.
    - expression: >-
        variables.replicas == 0 || variables.replicas >= variables.nodes ||
        string(variables.replicas) == oldObject.metadata.?annotations[?'conclave/prepared-replicas'].orValue('')
      message: >-
        the nodes must leave the cluster before their pods are removed. Lower the replicas in the values, and
        run helm upgrade, or wait for the job {{ .Release.Name }}-prepare before you apply the StatefulSet
    # The charts before version 0.3.0 have no such checksum.
    - expression: >-
        variables.settings == '' ||
        variables.settings == oldObject.spec.?template.?metadata.?annotations[?'checksum/settings'].orValue('') ||
        variables.settings == oldObject.metadata.?annotations[?'conclave/prepared-settings'].orValue('')
      message: >-
        the new settings have not been checked. Run helm upgrade with its hooks, or wait for the job
        {{ .Release.Name }}-prepare before you apply the StatefulSet
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {{- include "conclave.globalMetadata" $node | nindent 2 }}
spec:
  policyName: {{ include "conclave.globalName" $node }}
  validationActions: [Deny]
{{- end }}
