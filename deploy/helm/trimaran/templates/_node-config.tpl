{{/* The sources of a node's configuration, which the nodes share with the hook that checks it. */}}

{{/* Arguments: the root context and the pool. */}}
{{- define "trimaran.nodeEnv" -}}
{{- $ := first . -}}
{{- $isBroker := eq (last .).component "broker" -}}
{{- if and $isBroker (include "trimaran.advertisesNode" $) }}
- name: NODE_NAME
  valueFrom: { fieldRef: { fieldPath: spec.nodeName } }
- name: NODE_IP
  valueFrom: { fieldRef: { fieldPath: status.hostIP } }
{{- /* Kubernetes substitutes these variables only in the environment, which overrides the file. */}}
{{- $advertised := include "trimaran.properties" . | regexFind "\nadvertised\\.listeners=.*" | trimPrefix "\nadvertised.listeners=" }}
- name: KAFKA_CFG_ADVERTISED_LISTENERS
  value: {{ $advertised | replace "{nodeName}" "$(NODE_NAME)" | replace "{nodeIP}" "$(NODE_IP)" | quote }}
{{- end }}
{{- if $.Values.auth.enabled }}
- name: KAFKA_CFG_INITIAL_SCRAM_CREDENTIALS_FILE
  value: /etc/trimaran/nodes/first-users
{{- end }}
{{- if and $isBroker ($.Values.tieredStorage).existingSecret }}
{{- range list "AWS_ACCESS_KEY_ID" "AWS_SECRET_ACCESS_KEY" }}
- name: KAFKA_RSM_CONFIG_STORAGE_{{ . }}
  valueFrom:
    secretKeyRef: { name: {{ quote $.Values.tieredStorage.existingSecret }}, key: {{ . }} }
{{- end }}
{{- end }}
{{- include "trimaran.clientEnv" $ | nindent 0 }}
{{- with $.Values.extraEnv }}
{{- toYaml . | nindent 0 }}
{{- end }}
{{- end }}

{{- define "trimaran.configMounts" -}}
- { name: tmp, mountPath: /tmp }
- { name: run, mountPath: /run/trimaran }
- { name: config, mountPath: /etc/trimaran/config, readOnly: true }
{{- if include "trimaran.isSecured" $ }}
- { name: nodes, mountPath: /etc/trimaran/nodes, readOnly: true }
- { name: metrics, mountPath: /etc/trimaran/metrics, readOnly: true }
- { name: admin, mountPath: /etc/trimaran/admin, readOnly: true }
{{- end }}
{{- if $.Values.tls.enabled }}
- { name: tls, mountPath: /etc/trimaran/tls, readOnly: true }
{{- end }}
{{- with $.Values.extraVolumeMounts }}
{{- toYaml . | nindent 0 }}
{{- end }}
{{- end }}

{{- define "trimaran.configVolumes" -}}
{{- $name := include "trimaran.name" $ -}}
- { name: tmp, emptyDir: {} }
- { name: run, emptyDir: {} }
- name: config
  downwardAPI:
    items:
      - path: server.properties
        fieldRef: { fieldPath: "metadata.annotations['server.properties']" }
{{- if include "trimaran.isSecured" $ }}
- name: nodes
  secret: { secretName: {{ $name }}-nodes, defaultMode: 0440 }
- name: metrics
  secret: { secretName: {{ $name }}-metrics, defaultMode: 0440 }
{{- include "trimaran.adminVolume" $ | nindent 0 }}
{{- end }}
{{- if $.Values.tls.enabled }}
- name: tls
  secret: { secretName: {{ include "trimaran.tlsSecret" $ | quote }}, defaultMode: 0440{{ if .isCertificateOptional }}, optional: true{{ end }} }
{{- end }}
{{- with $.Values.extraVolumes }}
{{- toYaml . | nindent 0 }}
{{- end }}
{{- end }}
