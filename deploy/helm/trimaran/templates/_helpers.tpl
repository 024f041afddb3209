{{- define "trimaran.name" -}}
{{- .Values.fullnameOverride | default .Release.Name -}}
{{- end }}

{{- define "trimaran.selector" -}}
app.kubernetes.io/name: trimaran
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "trimaran.labels" -}}
{{ include "trimaran.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" }}
{{- end }}

{{/* Arguments: the root context and a name. */}}
{{- define "trimaran.metadata" -}}
{{- $ := first . -}}
name: {{ last . | quote }}
namespace: {{ $.Release.Namespace | quote }}
labels:
  {{- include "trimaran.labels" $ | nindent 2 }}
{{- end }}

{{- define "trimaran.domain" -}}
{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "trimaran.bootstrap" -}}
{{ include "trimaran.name" . }}.{{ include "trimaran.domain" . }}:9092
{{- end }}

{{- define "trimaran.protocol" -}}
{{ ternary "SASL_" "" .Values.auth.enabled }}{{ ternary "SSL" "PLAINTEXT" .Values.tls.enabled }}
{{- end }}

{{/* Empty if the registry is off. `--reuse-values` from an older chart omits the whole key. */}}
{{- define "trimaran.registryScheme" -}}
{{ if (.Values.schemaRegistry).enabled }}{{ ternary "https" "http" .Values.tls.enabled }}{{ end }}
{{- end }}

{{/* Nodes accept host names that end in .svc, but not those of a custom cluster domain. */}}
{{- define "trimaran.registryUrl" -}}
{{ with include "trimaran.registryScheme" . }}{{ . }}://{{ include "trimaran.name" $ }}.{{ $.Release.Namespace }}.svc:8081{{ end }}
{{- end }}

{{- define "trimaran.isSecured" -}}
{{ if or .Values.auth.enabled .Values.tls.enabled }}true{{ end }}
{{- end }}

{{- define "trimaran.tlsSecret" -}}
{{ .Values.tls.existingSecret | default (printf "%s-tls" (include "trimaran.name" .)) }}
{{- end }}

{{/* The last character makes this valid base64 for 16 bytes, like a Kafka UUID. */}}
{{- define "trimaran.clusterId" -}}
{{- $derived := printf "%s/%s" .Release.Namespace (include "trimaran.name" .) | sha256sum | trunc 21 -}}
{{ .Values.clusterId | default (printf "%sA" $derived) }}
{{- end }}

{{- define "trimaran.voters" -}}
{{ int .Values.controllers.replicas | default (int .Values.voters) | default (ternary 3 1 (ge (int .Values.replicas) 3)) }}
{{- end }}

{{/* The StatefulSets as JSON. The last one contains the voters. */}}
{{- define "trimaran.pools" -}}
{{- $name := include "trimaran.name" . -}}
{{- $keys := list "replicas" "persistence" "resources" "nodeSelector" "tolerations" "affinity" "topologySpreadConstraints" -}}
{{- $brokers := dict "name" $name "component" "broker" "firstId" 0 -}}
{{- $controllers := dict "name" (printf "%s-controller" $name) "component" "controller" "firstId" 9000 -}}
{{- range $keys -}}
  {{- $_ := set $brokers . (get $.Values .) -}}
  {{- $_ := set $controllers . (get $.Values.controllers .) -}}
{{- end -}}
{{ ternary (list $brokers $controllers) (list $brokers) (gt (int .Values.controllers.replicas) 0) | toJson }}
{{- end }}

{{/* Converts a quantity such as 10Gi to bytes. */}}
{{- define "trimaran.bytes" -}}
{{- $text := include "trimaran.text" . -}}
{{- $units := dict "" 1 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 -}}
{{ mulf (regexFind "^[0-9.]+" $text) (get $units (regexFind "[A-Za-z]*$" $text)) | int64 }}
{{- end }}

{{/* Formats a Kafka config value. Helm would print 604800000 as 6.048e+08. */}}
{{- define "trimaran.text" -}}
{{ if kindIs "string" . }}{{ . }}{{ else }}{{ toJson . }}{{ end }}
{{- end }}

{{/* Arguments: the root context and an ordinal. */}}
{{- define "trimaran.externalHost" -}}
{{- $external := (first .).Values.external -}}
{{ if $external.hosts }}{{ index $external.hosts (last .) }}{{ else }}{{ replace "{ordinal}" (toString (last .)) $external.host }}{{ end }}
{{- end }}

{{/* Nonempty if each broker advertises the Kubernetes node on which it runs. */}}
{{- define "trimaran.advertisesNode" -}}
{{ if and .Values.external.enabled (regexMatch "\\{node(Name|IP)\\}" (.Values.external.host | default "")) }}true{{ end }}
{{- end }}

{{- define "trimaran.externalPort" -}}
{{- $external := (first .).Values.external -}}
{{ ternary (add $external.firstNodePort (last .)) (int $external.port) (eq $external.type "NodePort") }}
{{- end }}

{{/* The certificate's hostnames other than the per-pod services, as JSON. */}}
{{- define "trimaran.hosts" -}}
{{- $name := include "trimaran.name" . -}}
{{- $hosts := list $name (printf "%s.%s" $name .Release.Namespace) (printf "%s.%s.svc" $name .Release.Namespace) (printf "%s.%s" $name (include "trimaran.domain" .)) -}}
{{- if and .Values.external.enabled (not (include "trimaran.advertisesNode" .)) -}}
  {{- range until (int .Values.replicas) -}}
    {{- $hosts = append $hosts (include "trimaran.externalHost" (list $ .)) -}}
  {{- end -}}
{{- end -}}
{{ concat $hosts .Values.tls.extraHosts | uniq | toJson }}
{{- end }}

{{/* The pod settings shared by all pods of the chart. */}}
{{- define "trimaran.podBasics" -}}
enableServiceLinks: false
securityContext:
  {{- toYaml .Values.podSecurityContext | nindent 2 }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- with .Values.priorityClassName }}
priorityClassName: {{ quote . }}
{{- end }}
{{- end }}

{{- define "trimaran.containerBasics" -}}
image: {{ printf "%s:%s" .Values.image.repository .Values.image.tag | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  {{- toYaml .Values.securityContext | nindent 2 }}
{{- end }}

{{/* The variables that let `trimaran` in a pod connect and authenticate. */}}
{{- define "trimaran.clientEnv" -}}
- name: TRIMARAN_BOOTSTRAP_SERVER
  value: {{ include "trimaran.bootstrap" . | quote }}
{{- with include "trimaran.registryUrl" . }}
- name: TRIMARAN_REGISTRY_URL
  value: {{ quote . }}
{{- end }}
{{- if include "trimaran.isSecured" . }}
- name: TRIMARAN_COMMAND_CONFIG
  value: /etc/trimaran/admin/client.properties
{{- end }}
{{- end }}

{{- define "trimaran.adminVolume" -}}
- name: admin
  secret:
    secretName: {{ include "trimaran.name" . }}-user-admin
    defaultMode: 0440
{{- end }}

{{/* Hook pods use the same scheduling constraints as brokers. */}}
{{- define "trimaran.hookPodBasics" -}}
{{ include "trimaran.podBasics" . }}
restartPolicy: Never
nodeSelector: {{ toJson .Values.nodeSelector }}
tolerations: {{ toJson .Values.tolerations }}
{{- end }}
