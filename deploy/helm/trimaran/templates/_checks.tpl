{{/* Rejects inconsistent values. A hook runs the checks that depend on the cluster. */}}
{{- define "trimaran.checks" -}}
{{- $name := include "trimaran.name" . -}}
{{- $replicas := int .Values.replicas -}}
{{- if not (regexMatch "^[a-z]([-a-z0-9]{0,38}[a-z0-9])?$" $name) -}}
  {{- fail (printf "%q is not a valid service name prefix; set fullnameOverride to at most 40 lowercase letters, digits and dashes, starting with a letter" $name) -}}
{{- end -}}
{{- /* An older node would keep one replica of each topic, and its hooks would skip some checks. */ -}}
{{- if regexMatch "^v?0\\.[0-7]\\." (toString .Values.image.tag) -}}
  {{- fail (printf "image.tag is %s, but this chart needs 0.8.0 or later; set image.tag=%s, or use the chart of that release" .Values.image.tag .Chart.AppVersion) -}}
{{- end -}}
{{- if and .Values.controllers.replicas .Values.voters -}}
  {{- fail "set only one of voters and controllers.replicas" -}}
{{- end -}}
{{- if gt (int .Values.voters) $replicas -}}
  {{- fail (printf "replicas is %d, but the first %d pods are voters and cannot be removed" $replicas (int .Values.voters)) -}}
{{- end -}}
{{- range include "trimaran.pools" . | fromJsonArray -}}
  {{- $limit := dig "resources" "limits" "memory" "512Mi" . -}}
  {{- if lt (include "trimaran.bytes" $limit | int64) 536870912 -}}
    {{- fail (printf "resources.limits.memory of a %s is %v; it must be 512Mi or more" .component $limit) -}}
  {{- end -}}
{{- end -}}
{{- $volumes := list -}}
{{- range .Values.persistence.additionalVolumes -}}
  {{- if has .name $volumes -}}
    {{- fail (printf "persistence.additionalVolumes lists %s twice; give each volume its own name" .name) -}}
  {{- end -}}
  {{- $volumes = append $volumes .name -}}
{{- end -}}
{{- if and .Values.users (not .Values.auth.enabled) -}}
  {{- fail "users need auth.enabled=true" -}}
{{- end -}}
{{- with .Values.tls -}}
  {{- if and (not .enabled) (or .existingSecret .certManager.issuerRef .extraHosts) -}}
    {{- fail "tls.existingSecret, tls.certManager and tls.extraHosts need tls.enabled=true" -}}
  {{- end -}}
  {{- if and .existingSecret (or .certManager.issuerRef .extraHosts) -}}
    {{- fail "tls.existingSecret cannot be combined with tls.certManager or tls.extraHosts" -}}
  {{- end -}}
{{- end -}}
{{- with .Values.external -}}
  {{- if not .enabled -}}
    {{- if or .host .hosts -}}
      {{- fail "external.host and external.hosts need external.enabled=true" -}}
    {{- end -}}
  {{- else if eq (empty .host) (empty .hosts) -}}
    {{- fail "external.enabled requires exactly one of external.host and external.hosts" -}}
  {{- else if and .hosts (lt (len .hosts) $replicas) -}}
    {{- fail (printf "external.hosts has %d items for %d replicas; each broker needs one" (len .hosts) $replicas) -}}
  {{- else if and (ne .type "NodePort") (include "trimaran.advertisesNode" $) -}}
    {{- fail "{nodeName} and {nodeIP} in external.host need external.type=NodePort" -}}
  {{- else if and (include "trimaran.advertisesNode" $) $.Values.tls.enabled (not (or $.Values.tls.existingSecret $.Values.tls.extraHosts)) -}}
    {{- fail "with {nodeName} or {nodeIP} in external.host, the certificate must cover every Kubernetes node; list their names or addresses in tls.extraHosts" -}}
  {{- else if and .trafficPolicy (eq .type "ClusterIP") -}}
    {{- fail "external.trafficPolicy needs external.type=NodePort or LoadBalancer" -}}
  {{- else if and (ne .type "NodePort") .host (not (contains "{ordinal}" .host)) (gt $replicas 1) -}}
    {{- fail (printf "with external.type=%s each broker needs its own hostname; use {ordinal} in external.host, as in kafka-{ordinal}.example.com" .type) -}}
  {{- else if and .loadBalancerSourceRanges (ne .type "LoadBalancer") -}}
    {{- fail "external.loadBalancerSourceRanges needs external.type=LoadBalancer" -}}
  {{- end -}}
{{- end -}}
{{- with .Values.tieredStorage -}}
  {{- $secretKey := get ($.Values.config | default dict) "rsm.config.storage.aws.secret.access.key" -}}
  {{- if not .enabled -}}
    {{- if or .bucket .region .endpoint .prefix .existingSecret -}}
      {{- fail "the values under tieredStorage need tieredStorage.enabled=true" -}}
    {{- end -}}
  {{- else if not (and .bucket (or .region .endpoint)) -}}
    {{- fail "tieredStorage.enabled requires a bucket, and a region or an endpoint" -}}
  {{- else if and $secretKey (not (hasPrefix "${" (toString $secretKey))) -}}
    {{- fail "config is stored in a pod annotation; put the S3 secret key in tieredStorage.existingSecret" -}}
  {{- end -}}
{{- end -}}
{{- with .Values.console -}}
  {{- if and .ingress.enabled (not (and .enabled .ingress.host)) -}}
    {{- fail "console.ingress needs console.ingress.host, and console.enabled=true" -}}
  {{- end -}}
{{- end -}}
{{- if and (not .Values.networkPolicy.enabled) (or .Values.networkPolicy.clients .Values.networkPolicy.http) -}}
  {{- fail "networkPolicy.clients and networkPolicy.http need networkPolicy.enabled=true" -}}
{{- end -}}
{{- range $topic, $wanted := .Values.topics -}}
  {{- $factor := int (get ($wanted | default dict) "replicationFactor") -}}
  {{- if gt $factor $replicas -}}
    {{- fail (printf "topics.%s.replicationFactor is %d, but there are only %d replicas" $topic $factor $replicas) -}}
  {{- end -}}
{{- end -}}
{{- end }}
