{{/* The client properties with which the `milena` command authenticates as admin. */}}
{{- define "milena.adminProperties" -}}
config.providers=env
config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider
security.protocol=SASL_SSL
sasl.mechanism=PLAIN
sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="admin" password="${env:ADMIN_PASSWORD}";
ssl.truststore.type=PEM
ssl.truststore.location=/etc/milena-tls/ca.crt
{{- end -}}

{{/* The environment variables of the `milena` command. Takes the root context. */}}
{{- define "milena.cliEnv" -}}
- name: MILENA_BOOTSTRAP_SERVER
  value: {{ include "milena.host" (dict "root" . "service" "bootstrap") }}:9092
{{- $ownGateway := printf "%s:9644" (include "milena.host" (dict "root" . "service" "gateway")) }}
{{- with (.Values.broker.scaling).adminServer | default (ternary $ownGateway "" .Values.gateway.enabled) }}
- name: MILENA_ADMIN_SERVER
  value: {{ quote . }}
{{- end }}
{{- if .Values.security.enabled }}
- name: MILENA_COMMAND_CONFIG
  value: /etc/milena/admin.properties
{{ include "milena.adminPassword" . }}
{{- end }}
{{- end -}}
