{{- with .Values.console.ingress }}
{{- if .enabled }}
{{- $name := include "trimaran.name" $ }}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  {{- include "trimaran.metadata" (list $ (printf "%s-console" $name)) | nindent 2 }}
  annotations: {{ toJson .annotations }}
spec:
  {{- with .className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  {{- if .tlsSecret }}
  tls:
    - { hosts: [{{ quote .host }}], secretName: {{ quote .tlsSecret }} }
  {{- end }}
  rules:
    - host: {{ quote .host }}
      http:
        paths:
          # Sessions are local to a node, and any node can show the whole cluster.
          - path: /
            pathType: Prefix
            backend:
              service: { name: {{ $name }}-0, port: { name: http } }
{{- end }}
{{- end }}
