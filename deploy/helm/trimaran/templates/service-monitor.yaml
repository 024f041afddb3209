{{- with .Values.metrics.serviceMonitor }}
{{- if .enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  {{- include "trimaran.metadata" (list $ (include "trimaran.name" $)) | nindent 2 }}
    {{- with .labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  selector:
    matchLabels:
      {{- include "trimaran.selector" $ | nindent 6 }}
      app.kubernetes.io/component: metrics
  endpoints:
    - port: http
      interval: {{ .interval }}
      {{- if eq (get ($.Values.config | default dict) "http.ssl.enable" | toString | lower) "true" }}
      scheme: https
      tlsConfig:
        serverName: {{ include "trimaran.name" $ }}.{{ include "trimaran.domain" $ }}
        {{- if $.Values.tls.enabled }}
        ca:
          secret: { name: {{ include "trimaran.tlsSecret" $ | quote }}, key: ca.crt }
        {{- end }}
      {{- end }}
      {{- if include "trimaran.isSecured" $ }}
      authorization:
        credentials: { name: {{ include "trimaran.name" $ }}-metrics, key: token }
      {{- end }}
{{- end }}
{{- end }}
