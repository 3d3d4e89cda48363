{{- /* These Services include brokers that are not ready, because a broker serves clients before it is back in every ISR, and without a controller. */ -}}
{{- if .Values.broker.enabled }}
{{- $context := dict "root" $ "service" "broker" }}
{{- $external := .Values.broker.external }}
apiVersion: v1
kind: Service
metadata:
  name: {{ include "milena.name" (dict "root" $ "service" "bootstrap") }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "milena.labels" $context | nindent 4 }}
spec:
  publishNotReadyAddresses: true
  selector: {{- include "milena.selector" $context | nindent 4 }}
  ports:
    - { name: clients, port: 9092, targetPort: clients }
{{- if $external.enabled }}
{{- range $id := splitList " " (include "milena.ids" $context) }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "milena.name" $context }}-{{ $id }}-external
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "milena.labels" $context | nindent 4 }}
  {{- with $external.annotations }}
  annotations:
    {{- range $key, $value := . }}
    {{ quote $key }}: {{ replace "{id}" $id $value | quote }}
    {{- end }}
  {{- end }}
spec:
  type: {{ $external.type }}
  publishNotReadyAddresses: true
  {{- with $external.loadBalancerSourceRanges }}
  loadBalancerSourceRanges: {{- toYaml . | nindent 4 }}
  {{- end }}
  selector:
    {{- include "milena.selector" $context | nindent 4 }}
    apps.kubernetes.io/pod-index: {{ quote $id }}
  ports:
    - name: external
      port: {{ int $external.port }}
      targetPort: external
      {{- if eq $external.type "NodePort" }}
      nodePort: {{ include "milena.externalPort" (dict "root" $ "id" $id) }}
      {{- end }}
{{- end }}
{{- end }}
{{- end }}
