{{- if .Values.cli.enabled }}
{{- $context := dict "root" $ "service" "cli" }}
{{- $isSecure := .Values.security.enabled }}
{{- if $isSecure }}
apiVersion: v1
kind: ConfigMap
metadata: {{- include "milena.metadata" $context | nindent 2 }}
data:
  admin.properties: | {{- include "milena.adminProperties" . | nindent 4 }}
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
          env: {{- include "milena.cliEnv" $ | nindent 12 }}
      {{- if $isSecure }}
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
