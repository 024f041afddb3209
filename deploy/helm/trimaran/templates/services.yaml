{{- $name := include "trimaran.name" . }}
# The bootstrap service, which routes to a ready broker.
apiVersion: v1
kind: Service
metadata:
  {{- include "trimaran.metadata" (list . $name) | nindent 2 }}
spec:
  selector:
    {{- include "trimaran.selector" . | nindent 4 }}
    app.kubernetes.io/component: broker
  ports:
    - { name: tcp-kafka, port: 9092, targetPort: tcp-kafka }
    {{- with include "trimaran.registryScheme" . }}
    - { name: {{ . }}-registry, port: 8081, targetPort: registry }
    {{- end }}
---
# Lets monitoring systems discover every node.
apiVersion: v1
kind: Service
metadata:
  {{- include "trimaran.metadata" (list . (printf "%s-pods" $name)) | nindent 2 }}
    app.kubernetes.io/component: metrics
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "trimaran.selector" . | nindent 4 }}
  ports:
    - { name: http, port: 8080, targetPort: http }
{{- range $pool := include "trimaran.pools" . | fromJsonArray }}
{{- range $ordinal := until (int $pool.replicas) }}
{{- $pod := printf "%s-%d" $pool.name $ordinal }}
{{- $isBroker := eq $pool.component "broker" }}
---
# The service address outlives the pod, so DNS caches never hold a stale one.
apiVersion: v1
kind: Service
metadata:
  {{- include "trimaran.metadata" (list $ $pod) | nindent 2 }}
spec:
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: {{ $pod }}
  ports:
    {{- if $isBroker }}
    - { name: tcp-kafka, port: 9092, targetPort: tcp-kafka }
    {{- end }}
    - { name: tcp-nodes, port: 9093, targetPort: tcp-nodes }
    - { name: http, port: 8080, targetPort: http }
{{- if and $isBroker $.Values.external.enabled }}
{{- $external := $.Values.external }}
{{- $host := include "trimaran.externalHost" (list $ $ordinal) }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "trimaran.metadata" (list $ (printf "%s-external" $pod)) | nindent 2 }}
  {{- with $external.annotations }}
  annotations:
    {{- range $key, $value := . }}
    {{ quote $key }}: {{ $value | replace "{ordinal}" (toString $ordinal) | replace "{host}" $host | quote }}
    {{- end }}
  {{- end }}
spec:
  type: {{ $external.type }}
  {{- if ne $external.type "ClusterIP" }}
  {{- /* With Cluster, ACLs, limits and logs see a Kubernetes node's address instead of the client's. */}}
  externalTrafficPolicy: {{ $external.trafficPolicy | default "Local" }}
  {{- end }}
  publishNotReadyAddresses: true
  {{- with $external.loadBalancerSourceRanges }}
  loadBalancerSourceRanges: {{ toJson . }}
  {{- end }}
  selector:
    statefulset.kubernetes.io/pod-name: {{ $pod }}
  ports:
    - name: tcp-external
      port: {{ int $external.port }}
      targetPort: tcp-external
      {{- if eq $external.type "NodePort" }}
      nodePort: {{ include "trimaran.externalPort" (list $ $ordinal) }}
      {{- end }}
{{- end }}
{{- end }}
{{- end }}
