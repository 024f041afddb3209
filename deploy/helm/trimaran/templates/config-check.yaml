{{- /*
Runs `trimaran start --check` with the new image and each pool's configuration, so that an upgrade
whose nodes would not start fails before any pod restarts.
*/}}
{{- if ne (toString .Values.hooks.checkConfig) "false" }}
{{- $name := include "trimaran.name" . }}
{{- $hasCertManager := not (empty .Values.tls.certManager.issuerRef) }}
{{- range $pool := include "trimaran.pools" . | fromJsonArray }}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "trimaran.metadata" (list $ (printf "%s-check" $pool.name)) | nindent 2 }}
  annotations:
    helm.sh/hook: pre-upgrade
    {{- /* The prepare hook runs first, because it creates the Secrets. */}}
    helm.sh/hook-weight: '1'
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  template:
    metadata:
      labels:
        {{- include "trimaran.selector" $ | nindent 8 }}
        app.kubernetes.io/component: hook
        {{- with $.Values.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      annotations:
        server.properties: |
          {{- include "trimaran.properties" (list $ $pool) | trim | nindent 10 }}
        {{- with $.Values.hooks.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      {{- include "trimaran.hookPodBasics" $ | nindent 6 }}
      serviceAccountName: {{ $name }}-hook
      automountServiceAccountToken: false
      containers:
        - name: check
          {{- include "trimaran.containerBasics" $ | nindent 10 }}
          {{- if $hasCertManager }}
          {{- /* Argo CD also runs this hook at installation, before the Certificate exists. */}}
          command:
            - sh
            - -c
            - 'test -e /etc/trimaran/tls/tls.crt || { echo "Not checked: no certificate has been issued yet."; exit; }; exec trimaran container "$@"'
            - check
          {{- end }}
          args: [start, --check, --config, /etc/trimaran/config/server.properties]
          env:
            - { name: KAFKA_NODE_ORDINAL, value: '0' }
            {{- /* Only a broker's init container can look up its rack. */}}
            - { name: KAFKA_BROKER_RACK_FILE, value: '' }
            {{- include "trimaran.nodeEnv" (list $ $pool) | trim | nindent 12 }}
          resources: {{ toJson $.Values.hooks.resources }}
          volumeMounts:
            {{- include "trimaran.configMounts" $ | nindent 12 }}
      volumes:
        {{- include "trimaran.configVolumes" (dict "Values" $.Values "Release" $.Release "isCertificateOptional" $hasCertManager) | nindent 8 }}
{{- end }}
{{- end }}
