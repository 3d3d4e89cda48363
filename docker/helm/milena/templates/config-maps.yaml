{{- range $service := include "milena.services" . | fromJsonArray }}
{{- $context := dict "root" $ "service" $service }}
---
apiVersion: v1
kind: ConfigMap
metadata: {{- include "milena.metadata" $context | nindent 2 }}
data:
  server.properties: |
    {{- include "milena.properties" $context | trim | nindent 4 }}
    {{- if not $.Values.quorum.bootstrapServers }}
    controller.quorum.bootstrap.servers={{ include "milena.ownControllers" $ }}
    {{- end }}
    {{- /* Outside milena.properties, so that scaling the brokers does not restart the controllers. */}}
    {{- if eq $service "controller" }}
    controller.quorum.auto.bootstrap.brokers={{ if $.Values.broker.enabled }}{{ include "milena.ids" (dict "root" $ "service" "broker") | replace " " "," }}{{ end }}
    {{- end }}
  {{- if eq $service "broker" }}
  {{- /* The hook of the next upgrade or rollback reads from here which brokers it must decommission. */}}
  node-ids: {{ include "milena.ids" $context | quote }}
  {{- end }}
  {{- if and (eq $service "broker") $.Values.broker.external.enabled }}
  external-ports.properties: |
    {{- range splitList " " (include "milena.ids" $context) }}
    {{ . }}={{ include "milena.externalPort" (dict "root" $ "id" .) }}
    {{- end }}
  {{- end }}
{{- end }}
