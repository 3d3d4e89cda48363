{{- if .Values.podMonitor.enabled }}
{{- range $service := include "milena.services" . | fromJsonArray }}
{{- $context := dict "root" $ "service" $service }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "milena.name" $context }}
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- merge (include "milena.labels" $context | fromYaml) $.Values.podMonitor.labels | toYaml | nindent 4 }}
spec:
  selector:
    matchLabels: {{- include "milena.selector" $context | nindent 6 }}
  podMetricsEndpoints:
    - port: monitor
      {{- if $.Values.security.enabled }}
      scheme: https
      tlsConfig:
        serverName: {{ include "milena.host" $context }}
        ca:
          secret: { name: {{ include "milena.tlsSecret" $context | quote }}, key: ca.crt }
      {{- end }}
{{- end }}
{{- end }}
