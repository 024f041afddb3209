{{/* The pod template of a pool. Arguments: the root context and the pool. */}}
{{- define "trimaran.pod" -}}
{{- $ := first . -}}
{{- $pool := last . -}}
{{- $name := include "trimaran.name" $ -}}
{{- $isBroker := eq $pool.component "broker" -}}
{{- $hasRack := and $isBroker $.Values.rack.enabled -}}
metadata:
  labels:
    {{- include "trimaran.selector" $ | nindent 4 }}
    app.kubernetes.io/component: {{ $pool.component }}
    {{- with $.Values.podLabels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  annotations:
    {{- /* Not a ConfigMap: old pods would pick up a bad setting on a container restart. */}}
    server.properties: |
      {{- include "trimaran.properties" . | trim | nindent 6 }}
    kubectl.kubernetes.io/default-container: trimaran
    {{- with ($.Values.serviceAccount).annotations }}
    {{- /* A workload identity is injected when a pod is created, so a change needs new pods. */}}
    checksum/service-account: {{ toJson . | sha256sum | quote }}
    {{- end }}
    {{- with $.Values.podAnnotations }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  {{- include "trimaran.podBasics" $ | nindent 2 }}
  serviceAccountName: {{ quote $name }}
  automountServiceAccountToken: false
  terminationGracePeriodSeconds: {{ int $.Values.terminationGracePeriodSeconds }}
  nodeSelector: {{ toJson $pool.nodeSelector }}
  tolerations: {{ toJson $pool.tolerations }}
  affinity: {{ toJson $pool.affinity }}
  topologySpreadConstraints:
    {{- with $pool.topologySpreadConstraints }}
    {{- toYaml . | nindent 4 }}
    {{- else }}
    {{- range list "kubernetes.io/hostname" "topology.kubernetes.io/zone" }}
    - topologyKey: {{ . }}
      maxSkew: 1
      {{- if and (eq . "kubernetes.io/hostname") (ne ($.Values.spreadOverHosts | default "") "preferred") }}
      {{- /* Unlike anti-affinity, this lets pods share a host if there are too few hosts. */}}
      whenUnsatisfiable: DoNotSchedule
      {{- /* A tainted host, such as a control plane node, would count as one with no pods. */}}
      nodeTaintsPolicy: Honor
      {{- else }}
      whenUnsatisfiable: ScheduleAnyway
      {{- end }}
      labelSelector:
        matchLabels:
          {{- include "trimaran.selector" $ | nindent 10 }}
          app.kubernetes.io/component: {{ $pool.component }}
    {{- end }}
    {{- end }}
  {{- if $hasRack }}
  initContainers:
    - name: rack
      {{- include "trimaran.containerBasics" $ | nindent 6 }}
      args: [chart, rack, {{ quote $.Values.rack.nodeLabel }}, /etc/trimaran/rack/rack]
      env:
        - name: NODE_NAME
          valueFrom: { fieldRef: { fieldPath: spec.nodeName } }
      resources: {{ toJson $pool.resources }}
      volumeMounts:
        - { name: rack, mountPath: /etc/trimaran/rack }
        - { name: api, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true }
  {{- end }}
  containers:
    - name: trimaran
      {{- include "trimaran.containerBasics" $ | nindent 6 }}
      args: [start, --config, /etc/trimaran/config/server.properties]
      env:
        - name: KAFKA_NODE_ORDINAL
          valueFrom: { fieldRef: { fieldPath: metadata.name } }
        {{- include "trimaran.nodeEnv" . | trim | nindent 8 }}
      ports:
        {{- if $isBroker }}
        - { name: tcp-kafka, containerPort: 9092 }
        {{- if include "trimaran.registryScheme" $ }}
        - { name: registry, containerPort: 8081 }
        {{- end }}
        {{- if $.Values.external.enabled }}
        - { name: tcp-external, containerPort: 9094 }
        {{- end }}
        {{- end }}
        - { name: tcp-nodes, containerPort: 9093 }
        - { name: http, containerPort: 8080 }
      startupProbe:
        httpGet: { path: /livez, port: http }
        periodSeconds: 1
        timeoutSeconds: 5
        failureThreshold: 600
      livenessProbe:
        httpGet: { path: /livez, port: http }
        periodSeconds: 10
        timeoutSeconds: 5
        failureThreshold: 6
        {{- /* A node that fails this probe is hung, and cannot use a long grace period. */}}
        terminationGracePeriodSeconds: 35
      readinessProbe:
        httpGet: { path: /readyz, port: http }
        periodSeconds: 2
        timeoutSeconds: 5
      resources: {{ toJson $pool.resources }}
      volumeMounts:
        - { name: data, mountPath: /var/lib/trimaran }
        {{- range $pool.persistence.additionalVolumes }}
        - { name: logs-{{ .name }}, mountPath: /mnt/trimaran/{{ .name }} }
        {{- end }}
        {{- include "trimaran.configMounts" $ | nindent 8 }}
        {{- if $hasRack }}
        - { name: rack, mountPath: /etc/trimaran/rack, readOnly: true }
        {{- end }}
  volumes:
    {{- include "trimaran.configVolumes" $ | nindent 4 }}
    {{- if $hasRack }}
    - { name: rack, emptyDir: {} }
    {{- /* Only the init container gets a Kubernetes API token. */}}
    - name: api
      projected:
        sources:
          - serviceAccountToken: { path: token, expirationSeconds: 600 }
          - configMap: { name: kube-root-ca.crt }
    {{- end }}
{{- end }}
