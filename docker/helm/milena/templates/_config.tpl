{{/* The addresses of this release's controllers, separated by commas. Takes the root context. */}}
{{- define "milena.ownControllers" -}}
{{- $controller := dict "root" . "service" "controller" -}}
{{- $addresses := list -}}
{{- range splitList " " (include "milena.ids" $controller) -}}
{{- $addresses = append $addresses (printf "%s-%s.%s:9093" (include "milena.name" $controller) . (include "milena.host" $controller)) -}}
{{- end -}}
{{- join "," $addresses -}}
{{- end -}}

{{/* The brokers' keys for tiered storage, as YAML. Takes broker.tieredStorage. */}}
{{- define "milena.tieredStorageConfig" -}}
remote.log.storage.system.enable: true
remote.log.storage.url: {{ quote .url }}
{{- with .endpoint }}
remote.log.storage.s3.endpoint: {{ quote . }}
{{- end }}
{{- with .region }}
remote.log.storage.s3.region: {{ quote . }}
{{- end }}
{{- with .restoreUrl }}
remote.log.restore.url: {{ quote . }}
{{- end }}
{{- if .backupKeySecret }}
remote.log.backup.encryption.key: '${env:BACKUP_KEY}'
{{- end }}
{{- end -}}

{{/* The keys that the chart sets for a service, as YAML. The keys that differ between pods are in _pod.tpl. */}}
{{- define "milena.chartConfig" -}}
{{- $values := .root.Values -}}
{{- $external := and (eq .service "broker") $values.broker.external.enabled -}}
process.roles: {{ include "milena.role" . }}
controller.listener.names: CONTROLLER
monitor.listeners: HTTP://:9404
config.providers: env,file
config.providers.env.class: org.apache.kafka.common.config.provider.EnvVarConfigProvider
config.providers.file.class: org.apache.kafka.common.config.provider.FileConfigProvider
{{- if eq .service "controller" }}
listeners: CONTROLLER://:9093
storage.auto.format: true
controller.quorum.auto.bootstrap: {{ and $values.controller.autoBootstrap (empty $values.quorum.bootstrapServers) }}
{{- /* Without a limit, the scheduler may put all brokers on one node at any time. */}}
replica.placement.shared.machine.enable: {{ empty $values.broker.maxPerNode }}
{{- else if eq .service "broker" }}
listeners: CLIENTS://:9092,INTERNAL://:9094{{ if $external }},EXTERNAL://:9096{{ end }}
inter.broker.listener.name: INTERNAL
storage.auto.format: true
{{- if ($values.broker.tieredStorage).url }}{{ include "milena.tieredStorageConfig" $values.broker.tieredStorage | nindent 0 }}{{ end }}
{{- else if eq .service "gateway" }}
admin.listeners: GRPC://:9644,HTTP://:8080
{{- else if eq .service "registry" }}
schema.registry.listeners: HTTP://:8081,GRPC://:9645
schema.registry.advertised.host: {{ include "milena.host" . }}
{{- else }}
zookeeper.listeners: ZOOKEEPER://:2181,GRPC://localhost:9095
{{- end }}
{{- if $values.security.enabled }}
listener.security.protocol.map: CLIENTS:SASL_SSL,EXTERNAL:SASL_SSL,INTERNAL:SSL,CONTROLLER:SSL,GRPC:SASL_SSL,HTTP:SASL_SSL,ZOOKEEPER:SSL,MONITOR:SSL
ssl.keystore.type: PEM
ssl.keystore.location: /etc/milena-tls/tls-combined.pem
ssl.truststore.type: PEM
ssl.truststore.location: /etc/milena-tls/ca.crt
ssl.principal.mapping.rules: 'RULE:^CN=([^,]*)$/$1/,DEFAULT'
sasl.enabled.mechanisms: SCRAM-SHA-512,PLAIN
connections.max.reauth.ms: 3600000
authorizer.class.name: org.apache.kafka.metadata.authorizer.StandardAuthorizer
super.users: User:admin
{{- if has .service (list "broker" "gateway" "registry") }}
sasl.jaas.config: 'org.apache.kafka.common.security.plain.PlainLoginModule required user_admin="${env:ADMIN_PASSWORD}";'
{{- else if eq .service "shim" }}
listener.name.zookeeper.ssl.client.auth: required
{{- end }}
{{- else }}
listener.security.protocol.map: CLIENTS:PLAINTEXT,INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT
allow.unauthenticated.network.access: true
{{- if has .service (list "gateway" "registry") }}
http.allowed.hosts: {{ include "milena.serviceNames" . | fromJsonArray | join "," }}
{{- end }}
{{- end }}
{{- end -}}

{{/* The four DNS names of a Service, from the shortest to the full one, as a JSON array. */}}
{{- define "milena.serviceNames" -}}
{{- $name := include "milena.name" . -}}
{{- $namespace := .root.Release.Namespace -}}
{{- list $name (printf "%s.%s" $name $namespace) (printf "%s.%s.svc" $name $namespace) (include "milena.host" .) | toJson -}}
{{- end -}}

{{/*
The server.properties of a service, without the addresses of this release's controllers. Pods restart when this text
changes, and a running node learns of new controllers from the metadata log.
*/}}
{{- define "milena.properties" -}}
{{- $config := include "milena.chartConfig" . | fromYaml -}}
{{- with .root.Values.quorum.bootstrapServers }}{{ $_ := set $config "controller.quorum.bootstrap.servers" (join "," .) }}{{ end -}}
{{- range $overrides := list .root.Values.config (index .root.Values .service).config -}}
{{- range $key, $value := $overrides }}{{ $_ := set $config $key $value }}{{ end -}}
{{- end -}}
{{- range $key, $value := $config -}}
{{- /* Helm reads every number of a values file as a float64, which is exact only below 2^53. */ -}}
{{- if and (kindIs "float64" $value) (or (ge (float64 $value) 9007199254740992.0) (le (float64 $value) -9007199254740992.0)) -}}
{{- fail (printf "the value of the config %s is too large for Helm to read exactly; put it in quotes" $key) -}}
{{- end -}}
{{- /* toJson, because a template prints a large number as 1e+06. */ -}}
{{ $key }}={{ if kindIs "string" $value }}{{ replace "\\" "\\\\" $value }}{{ else }}{{ toJson $value }}{{ end }}
{{ end -}}
{{- end -}}

{{/* The external port of a broker. Takes (dict "root" $ "id" ID). */}}
{{- define "milena.externalPort" -}}
{{- $broker := .root.Values.broker -}}
{{- eq $broker.external.type "NodePort" | ternary (add $broker.external.firstNodePort (sub .id $broker.firstId)) (int $broker.external.port) -}}
{{- end -}}
