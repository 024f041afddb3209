{{- include "trimaran.checks" . }}
{{- $name := include "trimaran.name" . }}
{{- range $pool := include "trimaran.pools" . | fromJsonArray }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "trimaran.metadata" (list $ $pool.name) | nindent 2 }}
spec:
  replicas: {{ int $pool.replicas }}
  serviceName: {{ $name }}-pods
  # No pod becomes ready until a majority of the voters is running. Updates are still rolling.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      {{- include "trimaran.selector" $ | nindent 6 }}
      app.kubernetes.io/component: {{ $pool.component }}
  template:
    {{- include "trimaran.pod" (list $ $pool) | nindent 4 }}
  volumeClaimTemplates:
    {{- range prepend ($pool.persistence.additionalVolumes | default list) dict }}
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: {{ with .name }}logs-{{ . }}{{ else }}data{{ end }}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with dig "storageClass" $pool.persistence.storageClass . }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .size | default $pool.persistence.size }}
    {{- end }}
{{- if $.Values.podDisruptionBudget.enabled }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "trimaran.metadata" (list $ $pool.name) | nindent 2 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "trimaran.selector" $ | nindent 6 }}
      app.kubernetes.io/component: {{ $pool.component }}
{{- end }}
{{- end }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "trimaran.metadata" (list . $name) | nindent 2 }}
  {{- with (.Values.serviceAccount).annotations }}
  annotations: {{ toJson . }}
  {{- end }}
automountServiceAccountToken: false
{{- if .Values.rack.enabled }}
{{- $role := printf "trimaran:%s:%s" .Release.Namespace $name }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ quote $role }}
  labels:
    {{- include "trimaran.labels" . | nindent 4 }}
rules:
  - { apiGroups: [''], resources: [nodes], verbs: [get] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ quote $role }}
  labels:
    {{- include "trimaran.labels" . | nindent 4 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ quote $role }} }
subjects:
  - { kind: ServiceAccount, name: {{ quote $name }}, namespace: {{ quote .Release.Namespace }} }
{{- end }}
