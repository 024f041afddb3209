{{- $monitor := .Values.metrics.serviceMonitor }}
{{- if and $monitor.enabled $monitor.alertIfAbsent }}
{{- $name := include "trimaran.name" . }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "trimaran.metadata" (list . $name) | nindent 2 }}
    {{- with $monitor.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  groups:
    - name: trimaran-release
      rules:
        # The rule names this release, so it needs no earlier samples and never expires.
        - alert: TrimaranReleaseMetricsAbsent
          expr: absent(trimaran_health_status{job="{{ $name }}-pods", namespace="{{ .Release.Namespace }}"})
          for: 5m
          labels:
            severity: critical
          annotations:
            summary: No node of the release reports metrics, so its other alerts cannot fire.
{{- end }}
