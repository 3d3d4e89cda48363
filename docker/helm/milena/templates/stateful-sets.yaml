{{- range $service := list "controller" "broker" }}
{{- $context := dict "root" $ "service" $service }}
{{- $values := index $.Values $service }}
{{- if $values.enabled }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {{- include "milena.metadata" $context | nindent 2 }}
spec:
  serviceName: {{ include "milena.name" $context }}
  replicas: {{ int $values.replicas }}
  ordinals: { start: {{ int $values.firstId }} }
  {{- /* A pod may need its peers to become ready, so all must start together. Updates still replace one pod at a time. */}}
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "milena.selector" $context | nindent 6 }}
  template: {{- include "milena.pod" $context | nindent 4 }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: { storage: {{ $values.storage.size }} }
{{- end }}
{{- end }}
