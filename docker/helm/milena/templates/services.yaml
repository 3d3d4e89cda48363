{{- range $service := include "milena.services" . | fromJsonArray }}
{{- $context := dict "root" $ "service" $service }}
{{- $options := (index $.Values $service).service }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "milena.metadata" $context | nindent 2 }}
  {{- with ($options).annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- if $options }}
  type: {{ $options.type }}
  {{- else }}
  clusterIP: None
  {{- /* A pod needs its DNS name to become ready, and to hand over its leaderships while it stops. */}}
  publishNotReadyAddresses: true
  {{- end }}
  selector: {{- include "milena.selector" $context | nindent 4 }}
  ports:
    {{- range $name, $port := include "milena.ports" $context | fromYaml }}
    - { name: {{ $name }}, port: {{ $port }}, targetPort: {{ $name }} }
    {{- end }}
{{- end }}
