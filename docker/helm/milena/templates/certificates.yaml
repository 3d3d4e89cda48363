{{- if .Values.security.certManager.enabled }}
{{- range $service := include "milena.services" . | fromJsonArray }}
{{- $context := dict "root" $ "service" $service }}
{{- $values := index $.Values $service }}
{{- $names := concat (include "milena.serviceNames" $context | fromJsonArray) ($values.extraDnsNames | default list) }}
{{- if has $service (list "controller" "broker") }}
{{- $names = append $names (printf "*.%s" (include "milena.host" $context)) }}
{{- end }}
{{- $addresses := list }}
{{- if eq $service "broker" }}
{{- $names = concat $names (include "milena.serviceNames" (dict "root" $ "service" "bootstrap") | fromJsonArray) }}
{{- if and $values.external.enabled (regexMatch "^[0-9.]+$" $values.external.host) }}
{{- $addresses = list $values.external.host }}
{{- else if $values.external.enabled }}
{{- range splitList " " (include "milena.ids" $context) }}
{{- $names = append $names (replace "{id}" . $values.external.host) }}
{{- end }}
{{- end }}
{{- end }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {{- include "milena.metadata" $context | nindent 2 }}
spec:
  secretName: {{ include "milena.tlsSecret" $context | quote }}
  issuerRef: {{- toYaml $.Values.security.certManager.issuerRef | nindent 4 }}
  commonName: {{ include "milena.name" $context }}
  dnsNames: {{- uniq $names | toYaml | nindent 4 }}
  {{- with $addresses }}
  ipAddresses: {{- toYaml . | nindent 4 }}
  {{- end }}
  uris: ['spiffe://milena/{{ include "milena.role" $context }}']
  usages: [digital signature, server auth, client auth]
  privateKey: { algorithm: ECDSA, size: 256, encoding: PKCS8, rotationPolicy: Always }
  {{- /* Milena reloads a keystore without a restart, and a keystore is one file with the key and the certificate. */}}
  additionalOutputFormats:
    - type: CombinedPEM
{{- end }}
{{- end }}
