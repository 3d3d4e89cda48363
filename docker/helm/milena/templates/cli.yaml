{{- if .Values.cli.enabled }}
{{- $context := dict "root" $ "service" "cli" }}
{{- $isSecure := .Values.security.enabled }}
{{- if $isSecure }}
apiVersion: v1
kind: ConfigMap
metadata: {{- include "milena.metadata" $context | nindent 2 }}
data:
  admin.properties: |
    config.providers=env
    config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider
    security.protocol=SASL_SSL
    sasl.mechanism=PLAIN
    sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="admin" password="${env:ADMIN_PASSWORD}";
    ssl.truststore.type=PEM
    ssl.truststore.location=/etc/milena-tls/ca.crt
{{- end }}
---
apiVersion: apps/v1
kind: Deployment
metadata: {{- include "milena.metadata" $context | nindent 2 }}
spec:
  selector:
    matchLabels: {{- include "milena.selector" $context | nindent 6 }}
  template:
    metadata:
      labels: {{- include "milena.selector" $context | nindent 8 }}
    spec:
      {{- include "milena.podDefaults" $context | nindent 6 }}
      {{- /* As process 1, sleep ignores SIGTERM. */}}
      terminationGracePeriodSeconds: 1
      containers:
        - {{ include "milena.containerDefaults" $context | indent 10 | trim }}
          command: [sleep, infinity]
          env:
            - name: MILENA_BOOTSTRAP_SERVER
              value: {{ include "milena.host" (dict "root" $ "service" "bootstrap") }}:9092
      {{- if $isSecure }}
            - name: MILENA_COMMAND_CONFIG
              value: /etc/milena/admin.properties
            {{- include "milena.adminPassword" $ | nindent 12 }}
          volumeMounts:
            - { name: config, mountPath: /etc/milena, readOnly: true }
            - { name: tls, mountPath: /etc/milena-tls, readOnly: true }
      volumes:
        - name: config
          configMap: { name: {{ include "milena.name" $context }} }
        - name: tls
          secret:
            secretName: {{ include "milena.tlsSecret" (dict "root" $ "service" "broker") | quote }}
            items:
              - { key: ca.crt, path: ca.crt }
      {{- end }}
{{- end }}
