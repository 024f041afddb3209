{{- if .Values.tls.certManager.issuerRef }}
{{- $names := list }}
{{- $addresses := list }}
{{- range include "trimaran.hosts" . | fromJsonArray }}
  {{- if regexMatch "^[0-9.]+$|:" . }}{{ $addresses = append $addresses . }}{{ else }}{{ $names = append $names . }}{{ end }}
{{- end }}
{{- range $pool := include "trimaran.pools" . | fromJsonArray }}
  {{- range until (int $pool.replicas) }}
    {{- $names = append $names (printf "%s-%d.%s" $pool.name . (include "trimaran.domain" $)) }}
  {{- end }}
{{- end }}
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  {{- include "trimaran.metadata" (list . (include "trimaran.name" .)) | nindent 2 }}
spec:
  secretName: {{ include "trimaran.tlsSecret" . }}
  issuerRef: {{ toJson .Values.tls.certManager.issuerRef }}
  commonName: {{ include "trimaran.name" . | quote }}
  # Handshakes with this key type cost far less CPU than with RSA.
  privateKey: { algorithm: ECDSA, size: 256 }
  usages: [digital signature, server auth, client auth]
  dnsNames:
    {{- toYaml $names | nindent 4 }}
  {{- with $addresses }}
  ipAddresses: {{ toJson . }}
  {{- end }}
{{- end }}
