{{- /* Decommissions the brokers that an upgrade or a rollback removes. Helm changes nothing else unless the Job succeeds. */ -}}
{{- define "milena.hookAnnotations" -}}
helm.sh/hook: pre-upgrade,pre-rollback
helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- end -}}
{{- if .Values.broker.enabled }}
{{- $context := dict "root" $ "service" "scale-brokers" }}
{{- $broker := dict "root" $ "service" "broker" }}
{{- $cli := dict "root" $ "service" "cli" }}
{{- $isSecure := .Values.security.enabled }}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "milena.metadata" $context | nindent 2 }}
  annotations:
    {{- include "milena.hookAnnotations" . | nindent 4 }}
    helm.sh/hook-weight: '-1'
data:
  scale-brokers.sh: | {{- .Files.Get "files/scale-brokers.sh" | trim | nindent 4 }}
  {{- if $isSecure }}
  admin.properties: | {{- include "milena.adminProperties" . | nindent 4 }}
  {{- end }}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "milena.metadata" $context | nindent 2 }}
  annotations:
    {{- include "milena.hookAnnotations" . | nindent 4 }}
    helm.sh/hook-output-log-policy: hook-succeeded,hook-failed
spec:
  backoffLimit: 0
  template:
    metadata:
      labels: {{- include "milena.selector" $context | nindent 8 }}
    spec:
      {{- include "milena.podDefaults" $cli | nindent 6 }}
      {{- with pick .Values.broker "nodeSelector" "tolerations" }}
      {{- toYaml . | nindent 6 }}
      {{- end }}
      restartPolicy: Never
      {{- /* As process 1, sh ignores SIGTERM. */}}
      terminationGracePeriodSeconds: 1
      containers:
        - {{ include "milena.containerDefaults" $cli | indent 10 | trim }}
          command: [sh, /etc/milena/scale-brokers.sh, /etc/milena-broker, {{ include "milena.ids" $broker | quote }}]
          args: {{ (.Values.broker.scaling).decommissionOptions | default list | toJson }}
          env: {{- include "milena.cliEnv" $ | nindent 12 }}
          volumeMounts:
            - { name: config, mountPath: /etc/milena, readOnly: true }
            - { name: broker-config, mountPath: /etc/milena-broker, readOnly: true }
            {{- if $isSecure }}
            - { name: tls, mountPath: /etc/milena-tls, readOnly: true }
            {{- end }}
      {{- /* The optional volumes do not exist yet in the upgrade that enables the brokers. */}}
      volumes:
        - name: config
          configMap: { name: {{ include "milena.name" $context }} }
        - name: broker-config
          configMap: { name: {{ include "milena.name" $broker }}, optional: true }
        {{- if $isSecure }}
        - name: tls
          secret:
            secretName: {{ include "milena.tlsSecret" $broker | quote }}
            optional: true
            items:
              - { key: ca.crt, path: ca.crt }
        {{- end }}
{{- end }}
