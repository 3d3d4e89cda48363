{{- /* Rejects the combinations of values that values.schema.json cannot describe with a clear message. */ -}}
{{- $controller := .Values.controller }}
{{- $broker := .Values.broker }}
{{- $security := .Values.security }}
{{- if gt (len .Release.Name) 41 }}
{{- fail "the release name must have at most 41 characters, because the name of a StatefulSet is limited to 52" }}
{{- end }}
{{- if not (or $controller.enabled .Values.quorum.bootstrapServers) }}
{{- fail "quorum.bootstrapServers is required when controller.enabled is false" }}
{{- end }}
{{- if and $controller.enabled $broker.enabled (lt (int $broker.firstId) (add $controller.firstId $controller.replicas)) (lt (int $controller.firstId) (add $broker.firstId $broker.replicas)) }}
{{- fail "the node ids of brokers and controllers overlap; check broker.firstId, controller.firstId and the replicas" }}
{{- end }}
{{- if and $security.certManager.enabled (not (and $security.enabled $security.certManager.issuerRef.name)) }}
{{- fail "security.certManager.enabled requires security.enabled and security.certManager.issuerRef.name" }}
{{- end }}
{{- if and .Values.cli.enabled (not $broker.enabled) }}
{{- fail "cli.enabled requires broker.enabled" }}
{{- end }}
{{- if and $broker.enabled $broker.external.enabled }}
{{- if not $security.enabled }}
{{- fail "broker.external.enabled requires security.enabled" }}
{{- end }}
{{- if not $broker.external.host }}
{{- fail "broker.external.host is required when broker.external.enabled is true" }}
{{- end }}
{{- if and (eq $broker.external.type "LoadBalancer") (not (contains "{id}" $broker.external.host)) }}
{{- fail "broker.external.host must contain {id}, because each broker has a load balancer of its own" }}
{{- end }}
{{- end }}
{{- range $key, $value := $broker.tieredStorage }}
{{- if and $value (not $broker.tieredStorage.url) }}
{{- fail (printf "broker.tieredStorage.%s requires broker.tieredStorage.url" $key) }}
{{- end }}
{{- end }}
{{- if or (hasKey .Values.config "broker.count") (hasKey $broker.config "broker.count") }}
{{- fail "a pod runs one broker; remove broker.count, and set broker.replicas and broker.maxPerNode instead" }}
{{- end }}
{{- range $service := include "milena.services" . | fromJsonArray }}
{{- $values := index $.Values $service }}
{{- if and $values.service (ne $values.service.type "ClusterIP") (not $security.enabled) }}
{{- fail (printf "%s.service.type %s requires security.enabled" $service $values.service.type) }}
{{- end }}
{{- range list "process.roles" "node.id" "broker.id" "log.dir" "log.dirs" "listeners" "advertised.listeners" "admin.listeners" "zookeeper.listeners" "schema.registry.listeners" "monitor.listeners" "controller.quorum.voters" "controller.quorum.bootstrap.servers" }}
{{- if or (hasKey $.Values.config .) (hasKey $values.config .) }}
{{- fail (printf "the chart manages %s; remove it from config and %s.config" . $service) }}
{{- end }}
{{- end }}
{{- end }}
{{- /* The hook decommissions only the brokers in the ConfigMap's node-ids, which `kubectl scale` does not update. */}}
{{- $brokerName := include "milena.name" (dict "root" $ "service" "broker") }}
{{- with and $broker.enabled (lookup "apps/v1" "StatefulSet" .Release.Namespace $brokerName) }}
{{- $known := lookup "v1" "ConfigMap" $.Release.Namespace $brokerName | dig "data" "node-ids" "" | splitList " " | compact }}
{{- if gt (int .spec.replicas) (max (len $known) $broker.replicas) }}
{{- fail (printf "StatefulSet %s has %v pods, which this release has not recorded; upgrade with broker.replicas=%v before you lower it" $brokerName .spec.replicas .spec.replicas) }}
{{- end }}
{{- end }}
{{- if and .Values.podMonitor.enabled (.Values.networkPolicy).enabled (not .Values.networkPolicy.from.monitoring) }}
{{- fail "podMonitor.enabled requires networkPolicy.from.monitoring, which must select the pods of Prometheus" }}
{{- end }}
