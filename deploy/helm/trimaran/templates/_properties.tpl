{{/* The server.properties of a pool. It omits the pod count, so scaling restarts no pods. */}}
{{- define "trimaran.properties" -}}
{{- $ := first . -}}
{{- $pool := last . -}}
{{- $domain := include "trimaran.domain" $ -}}
{{- $protocol := include "trimaran.protocol" $ -}}
{{- $isBroker := eq $pool.component "broker" -}}
{{- $host := printf "%s-{ordinal}.%s" $pool.name $domain -}}

{{- $voting := include "trimaran.pools" $ | fromJsonArray | last -}}
{{- $voters := list -}}
{{- range until (include "trimaran.voters" $ | int) -}}
  {{- $voters = append $voters (printf "%d@%s-%d.%s:9093" (add $voting.firstId .) $voting.name . $domain) -}}
{{- end -}}

{{- $listeners := list "CONTROLLER://:9093" -}}
{{- $advertised := list (printf "CONTROLLER://%s:9093" $host) -}}
{{- if $isBroker -}}
  {{- $listeners = append $listeners "INTERNAL://:9092" -}}
  {{- $advertised = append $advertised (printf "INTERNAL://%s:9092" $host) -}}
{{- end -}}
{{- with $.Values.external -}}
  {{- if and .enabled $isBroker -}}
    {{- $outside := .host | default (printf "{ordinal:%s}" (join "|" .hosts)) -}}
    {{- $port := ternary (printf "{ordinal+%d}" (int .firstNodePort)) (toString (int .port)) (eq .type "NodePort") -}}
    {{- $listeners = append $listeners "EXTERNAL://:9094" -}}
    {{- $advertised = append $advertised (printf "EXTERNAL://%s:%s" $outside $port) -}}
  {{- end -}}
{{- end -}}

{{- $logDirs := list "/var/lib/trimaran/data" -}}
{{- range $pool.persistence.additionalVolumes -}}
  {{- $logDirs = append $logDirs (printf "/mnt/trimaran/%s/data" .name) -}}
{{- end -}}

{{- $own := dict
  "cluster.id" (include "trimaran.clusterId" $)
  "node.id.offset" $pool.firstId
  "process.roles" (ternary $pool.component "broker,controller" (gt (int $.Values.controllers.replicas) 0))
  "controller.quorum.voters" (join "," $voters)
  "controller.listener.names" "CONTROLLER"
  "inter.broker.listener.name" "INTERNAL"
  "listeners" (join "," $listeners)
  "advertised.listeners" (join "," $advertised)
  "listener.security.protocol.map" (printf "CONTROLLER:%[1]s,INTERNAL:%[1]s,EXTERNAL:%[1]s" $protocol)
  "log.dirs" (join "," $logDirs)
  "http.listener" "0.0.0.0:8080"
  "console.enable" (and $isBroker $.Values.console.enabled)
-}}

{{- $volumeBytes := include "trimaran.bytes" $.Values.persistence.size | int64 -}}
{{- range $.Values.persistence.additionalVolumes -}}
  {{- with .size }}{{ $volumeBytes = include "trimaran.bytes" . | int64 | min $volumeBytes }}{{ end -}}
{{- end -}}
{{- $defaults := dict
  "log.segment.bytes" (div $volumeBytes 64 | min 1073741824 | max 1048576)
-}}

{{- if and $isBroker $.Values.console.enabled -}}
  {{- $_ := set $own "console.read.only" $.Values.console.readOnly -}}
{{- end -}}
{{- if and $isBroker (include "trimaran.registryScheme" $) -}}
  {{- $_ := set $own "schema.registry.listener" (printf "%s://0.0.0.0:8081" (include "trimaran.registryScheme" $)) -}}
{{- end -}}
{{- if ($.Values.tieredStorage).enabled -}}
  {{- $_ := set $own "remote.log.storage.system.enable" true -}}
  {{- $tier := $.Values.tieredStorage -}}
  {{- $store := dict
    "storage.s3.bucket.name" $tier.bucket
    "storage.s3.region" $tier.region
    "storage.s3.endpoint.url" $tier.endpoint
    "key.prefix" $tier.prefix
  -}}
  {{- range $key, $value := $store -}}
    {{- if $value }}{{ $_ := set $own (print "rsm.config." $key) $value }}{{ end -}}
  {{- end -}}
{{- end -}}
{{- if and $isBroker $.Values.rack.enabled -}}
  {{- $_ := set $own "broker.rack.file" "/etc/trimaran/rack/rack" -}}
{{- end -}}
{{- if include "trimaran.isSecured" $ -}}
  {{- $_ := set $own "node.link.secret.file" "/etc/trimaran/nodes/link-secret" -}}
  {{- $_ := set $own "http.token.file" "/etc/trimaran/metrics/token" -}}
  {{- /* An injected sidecar may forward requests from other pods over loopback. */ -}}
  {{- $_ := set $defaults "http.trust.loopback" false -}}
{{- end -}}
{{- if $.Values.tls.enabled -}}
  {{- $_ := set $own "ssl.keystore.location" "/etc/trimaran/tls" -}}
  {{- /* A renewed certificate's names change with the replica count and the values. */ -}}
  {{- $_ := set $defaults "ssl.allow.san.changes" true -}}
  {{- $_ := set $defaults "ssl.allow.dn.changes" true -}}
{{- end -}}
{{- if $.Values.auth.enabled -}}
  {{- $superUsers := list "User:admin" -}}
  {{- range $user, $wanted := $.Values.users -}}
    {{- if get ($wanted | default dict) "superUser" -}}
      {{- $superUsers = append $superUsers (printf "User:%s" $user) -}}
    {{- end -}}
  {{- end -}}
  {{- $_ := set $own "super.users" (uniq $superUsers | join ";") -}}
  {{- $_ := set $own "authorizer.class.name" "org.apache.kafka.metadata.authorizer.StandardAuthorizer" -}}
  {{- $_ := set $defaults "sasl.enabled.mechanisms" "SCRAM-SHA-512" -}}
{{- end -}}

{{- $all := deepCopy $own -}}
{{- range $key, $value := $defaults }}{{ $_ := set $all $key $value }}{{ end -}}
{{- range $key, $value := $.Values.config -}}
  {{- if or (hasKey $own $key) (has $key (list "node.id" "broker.id" "node.ordinal" "log.dir" "metadata.log.dir" "initial.scram.credentials")) -}}
    {{- fail (printf "config: the chart sets %s from its other values; remove it from config" $key) -}}
  {{- end -}}
  {{- if not (kindIs "invalid" $value) }}{{ $_ := set $all $key $value }}{{ end -}}
{{- end -}}
{{- if and $isBroker $.Values.console.enabled $.Values.console.ingress.enabled -}}
  {{- $hosts := list $.Values.console.ingress.host (get $all "http.allowed.hosts") -}}
  {{- $_ := set $all "http.allowed.hosts" (compact $hosts | join ",") -}}
{{- end -}}
{{- range $key, $value := $all }}
{{ $key }}={{ include "trimaran.text" $value | replace "\\" "\\\\" | replace "\n" "\\n" | replace "\r" "\\r" }}
{{- end }}
{{- end }}
