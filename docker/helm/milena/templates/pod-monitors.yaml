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
      {{- /* The operator would name the job after the PodMonitor, but dashboards and alerts take a job for a cluster. */}}
      relabelings:
        - action: replace
          targetLabel: job
          replacement: {{ $.Values.podMonitor.job | default (printf "milena/%s/%s" $.Release.Namespace $.Release.Name) | quote }}
      {{- if $.Values.security.enabled }}
      scheme: https
      tlsConfig:
        serverName: {{ include "milena.host" $context }}
        ca:
          secret: { name: {{ include "milena.tlsSecret" $context | quote }}, key: ca.crt }
      {{- end }}
{{- end }}
{{- end }}
