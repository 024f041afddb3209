apiVersion: v1
kind: Pod
metadata:
  {{- include "trimaran.metadata" (list . (printf "%s-test" (include "trimaran.name" .))) | nindent 2 }}
    app.kubernetes.io/component: test
    {{- with .Values.podLabels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  annotations:
    helm.sh/hook: test
    # Keep the pod for `helm test --logs`.
    helm.sh/hook-delete-policy: before-hook-creation
    {{- with .Values.hooks.podAnnotations }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  {{- include "trimaran.hookPodBasics" . | nindent 2 }}
  automountServiceAccountToken: false
  containers:
    - name: test
      {{- include "trimaran.containerBasics" . | nindent 6 }}
      args: [chart, test, {{ int .Values.replicas | quote }}]
      env:
        {{- include "trimaran.clientEnv" . | nindent 8 }}
      resources: {{ toJson .Values.hooks.resources }}
      {{- if include "trimaran.isSecured" . }}
      volumeMounts:
        - { name: admin, mountPath: /etc/trimaran/admin, readOnly: true }
  volumes:
    {{- include "trimaran.adminVolume" . | nindent 4 }}
      {{- end }}
