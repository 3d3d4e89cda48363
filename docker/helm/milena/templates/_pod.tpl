{{/* The fields that all pods have. */}}
{{- define "milena.podDefaults" -}}
automountServiceAccountToken: false
{{- /* A Service named kafka would otherwise set KAFKA_* variables, which Milena reads as configuration. */}}
enableServiceLinks: false
securityContext: {{- toYaml .root.Values.podSecurityContext | nindent 2 }}
{{- with .root.Values.imagePullSecrets }}
imagePullSecrets: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end -}}

{{/* The fields that all containers have. */}}
{{- define "milena.containerDefaults" -}}
name: {{ .service }}
image: {{ include "milena.image" . | quote }}
imagePullPolicy: {{ .root.Values.imagePullPolicy }}
resources: {{- toYaml (index .root.Values .service).resources | nindent 2 }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: { drop: [ALL] }
{{- end -}}

{{/* The environment variable with the password of admin. Takes the root context. */}}
{{- define "milena.adminPassword" -}}
- name: ADMIN_PASSWORD
  valueFrom:
    secretKeyRef:
      name: {{ .Values.security.adminSecret | default (printf "%s-admin" .Release.Name) | quote }}
      key: password
{{- end -}}

{{/* The brokers' secrets for tiered storage, as environment variables. Takes broker.tieredStorage. */}}
{{- define "milena.tieredStorageEnv" -}}
{{- if .credentialsSecret }}
{{- range list "AWS_ACCESS_KEY_ID" "AWS_SECRET_ACCESS_KEY" }}
- name: {{ . }}
  valueFrom:
    secretKeyRef: { name: {{ quote $.credentialsSecret }}, key: {{ . }} }
{{- end }}
{{- end }}
{{- with .backupKeySecret }}
- name: BACKUP_KEY
  valueFrom:
    secretKeyRef: { name: {{ quote . }}, key: key }
{{- end }}
{{- end -}}

{{/* The environment variables that differ between the pods of the controllers or the brokers. */}}
{{- define "milena.nodeEnv" -}}
{{- $values := index .root.Values .service -}}
{{- $host := printf "%s-$(KAFKA_NODE_ID).%s" (include "milena.name" .) (include "milena.host" .) -}}
- name: KAFKA_NODE_ID
  valueFrom:
    fieldRef: { fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']" }
{{- /* A subdirectory, because the root of a new volume may contain lost+found. */}}
- name: KAFKA_LOG_DIRS
  value: /var/lib/milena/data
- name: KAFKA_ADVERTISED_LISTENERS
{{- if eq .service "controller" }}
  value: CONTROLLER://{{ $host }}:9093
{{- else }}
  {{- $listeners := printf "CLIENTS://%s:9092,INTERNAL://%s:9094" $host $host }}
  {{- if $values.external.enabled }}
  {{- /* Kubernetes cannot add the node id to a port number, so the broker looks its port up in a file. */}}
  {{- $listeners = printf "%s,EXTERNAL://%s:${file:/etc/milena/external-ports.properties:$(KAFKA_NODE_ID)}" $listeners (replace "{id}" "$(KAFKA_NODE_ID)" $values.external.host) }}
  {{- end }}
  value: {{ quote $listeners }}
{{- if not (or (hasKey $values.config "broker.rack") (hasKey .root.Values.config "broker.rack")) }}
- name: KAFKA_BROKER_RACK
  valueFrom:
    fieldRef: { fieldPath: "metadata.labels['topology.kubernetes.io/zone']" }
{{- end }}
{{- if not (or (hasKey $values.config "broker.machine.id") (hasKey .root.Values.config "broker.machine.id")) }}
- name: KAFKA_BROKER_MACHINE_ID
  valueFrom:
    fieldRef: { fieldPath: spec.nodeName }
{{- end }}
{{- end }}
{{- end -}}

{{/* The topology spread constraints of a server, as the items of a YAML list. */}}
{{- define "milena.spreadConstraints" -}}
{{- $values := index .root.Values .service -}}
{{- if not (hasKey $values "topologySpreadConstraints") }}
{{- range list "topology.kubernetes.io/zone" "kubernetes.io/hostname" }}
- topologyKey: {{ . }}
  maxSkew: 1
  whenUnsatisfiable: ScheduleAnyway
  labelSelector:
    matchLabels: {{- include "milena.selector" $ | nindent 6 }}
{{- end }}
{{- end }}
{{- range $values.topologySpreadConstraints }}
{{- /* A constraint without a selector matches no pod, and would spread nothing. */}}
{{- $selector := dict "matchLabels" (include "milena.selector" $ | fromYaml) }}
{{ merge (dict "labelSelector" (.labelSelector | default $selector)) (omit . "labelSelector") | list | toYaml }}
{{- end }}
{{- with $values.maxPerNode }}
{{- /* With fewer nodes than minDomains, Kubernetes measures the skew from 0, so maxSkew limits the pods of a node. */}}
- topologyKey: kubernetes.io/hostname
  maxSkew: {{ int . }}
  minDomains: 100000
  whenUnsatisfiable: DoNotSchedule
  labelSelector:
    matchLabels: {{- include "milena.selector" $ | nindent 6 }}
{{- end }}
{{- end -}}

{{/* No liveness probe depends on the quorum, because the loss of the quorum must not restart every pod. */}}
{{- define "milena.probes" -}}
{{- $scheme := ternary "HTTPS" "HTTP" .root.Values.security.enabled -}}
{{- $isStateful := has .service (list "controller" "broker") -}}
{{- /*
A controller or broker is ready when it has caught up, which holds back rolling updates and evictions. A stateless service
must become ready once. It then stays in its Service, because it serves stale reads without a quorum.
*/ -}}
startupProbe:
  httpGet: { path: {{ ternary "/healthz" "/readyz" $isStateful }}, port: monitor, scheme: {{ $scheme }} }
  periodSeconds: 2
  timeoutSeconds: 5
  failureThreshold: 1800
  terminationGracePeriodSeconds: 30
readinessProbe:
  httpGet: { path: {{ ternary "/readyz?isr=true" "/healthz" $isStateful | quote }}, port: monitor, scheme: {{ $scheme }} }
  {{- if $isStateful }}
  initialDelaySeconds: {{ .root.Values.dnsCacheSeconds }}
  {{- end }}
  periodSeconds: 5
  timeoutSeconds: 5
livenessProbe:
  httpGet: { path: /healthz, port: monitor, scheme: {{ $scheme }} }
  periodSeconds: 10
  timeoutSeconds: 5
  failureThreshold: 6
  {{- /* A process that fails this probe hangs, and would use up the grace period of a broker's pod. */}}
  terminationGracePeriodSeconds: 30
{{- end -}}

{{/* The pod template of a server. */}}
{{- define "milena.pod" -}}
{{- $values := index .root.Values .service -}}
{{- $isSecure := .root.Values.security.enabled -}}
{{- $isStateful := has .service (list "controller" "broker") -}}
{{- $hasExternal := and (eq .service "broker") $values.external.enabled -}}
{{- $restartsOn := include "milena.properties" . -}}
{{- if $hasExternal }}{{ $restartsOn = print $restartsOn (include "milena.externalPort" (dict "root" .root "id" $values.firstId)) $values.external.type }}{{ end -}}
metadata:
  labels: {{- include "milena.selector" . | nindent 4 }}
  annotations:
    checksum/config: {{ sha256sum $restartsOn | quote }}
    {{- with $values.podAnnotations }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  {{- include "milena.podDefaults" . | nindent 2 }}
  {{- if eq .service "broker" }}
  {{- /* A broker syncs every partition before it exits, and gives up by itself after 30 seconds without progress. */}}
  terminationGracePeriodSeconds: 900
  {{- end }}
  {{- with $values.serviceAccountName }}
  serviceAccountName: {{ quote . }}
  {{- end }}
  {{- with pick $values "nodeSelector" "tolerations" "affinity" "priorityClassName" }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
  {{- with include "milena.spreadConstraints" . | trim }}
  topologySpreadConstraints: {{- nindent 4 . }}
  {{- end }}
  containers:
    - {{ include "milena.containerDefaults" . | indent 6 | trim }}
      args: [--config, /etc/milena/server.properties]
      env:
        {{- if $isStateful }}{{ include "milena.nodeEnv" . | nindent 8 }}{{ end }}
        {{- if and $isSecure (has .service (list "broker" "gateway" "registry")) }}{{ include "milena.adminPassword" .root | nindent 8 }}{{ end }}
        {{- with $values.tieredStorage }}{{ with include "milena.tieredStorageEnv" . | trim }}{{ nindent 8 . }}{{ end }}{{ end }}
        {{- with $values.env }}{{ toYaml . | nindent 8 }}{{ end }}
      ports:
        {{- range $name, $port := include "milena.ports" . | fromYaml }}
        - { name: {{ $name }}, containerPort: {{ $port }} }
        {{- end }}
        {{- if $hasExternal }}
        - { name: external, containerPort: 9096 }
        {{- end }}
        - { name: monitor, containerPort: 9404 }
      {{- include "milena.probes" . | nindent 6 }}
      {{- if not $isStateful }}
      {{- /* The pod serves new connections until every node has removed it from the Service. */}}
      lifecycle:
        preStop:
          sleep: { seconds: 5 }
      {{- end }}
      {{- /* No subPath, with which a renewed certificate would never reach the pod. */}}
      volumeMounts:
        - { name: config, mountPath: /etc/milena, readOnly: true }
        {{- if $isSecure }}
        - { name: tls, mountPath: /etc/milena-tls, readOnly: true }
        {{- end }}
        {{- if $isStateful }}
        - { name: data, mountPath: /var/lib/milena }
        {{- end }}
  volumes:
    - name: config
      configMap: { name: {{ include "milena.name" . }} }
    {{- if $isSecure }}
    - name: tls
      secret:
        secretName: {{ include "milena.tlsSecret" . | quote }}
        defaultMode: 288 {{- /* 0440 */}}
        {{- /* With the keys listed, the pod's events name a missing one. */}}
        items:
          - { key: tls-combined.pem, path: tls-combined.pem }
          - { key: ca.crt, path: ca.crt }
    {{- end }}
{{- end -}}
