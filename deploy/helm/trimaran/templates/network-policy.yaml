{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "trimaran.metadata" (list . (include "trimaran.name" .)) | nindent 2 }}
spec:
  podSelector:
    matchLabels:
      {{- include "trimaran.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    # This release's nodes and hooks may connect to every port.
    - from:
        - podSelector:
            matchLabels:
              {{- include "trimaran.selector" . | nindent 14 }}
    - ports: [{ port: 9092 }{{ if include "trimaran.registryScheme" . }}, { port: 8081 }{{ end }}]
      {{- with .Values.networkPolicy.clients }}
      from: {{ toJson . }}
      {{- end }}
    {{- if .Values.external.enabled }}
    - ports: [{ port: 9094 }]
    {{- end }}
    - ports: [{ port: 8080 }]
      {{- if .Values.networkPolicy.http }}
      from: {{ toJson .Values.networkPolicy.http }}
      {{- else if not (include "trimaran.isSecured" .) }}
      from: [{ podSelector: {} }]
      {{- end }}
{{- end }}
