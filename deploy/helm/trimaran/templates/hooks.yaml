{{- /*
The chart uses no random values or lookups, so it renders deterministically, as Argo CD requires.
Two hook jobs perform the steps that depend on the cluster (see packages/container/src/chart/).
Their service account exists only while they run.
*/}}
{{- $name := include "trimaran.name" . }}
{{- $hook := printf "%s-hook" $name }}
{{- $events := dict "prepare" "pre-install,pre-upgrade,pre-rollback" "provision" "post-install,post-upgrade,post-rollback" }}
{{- $annotations := dict
  "helm.sh/hook" (printf "%s,%s" $events.prepare $events.provision)
  "helm.sh/hook-weight" "-1"
  "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded"
}}

{{- $pods := list }}
{{- $defaultSpread := list }}
{{- range include "trimaran.pools" . | fromJsonArray }}
  {{- if not (or $.Values.spreadOverHosts .topologySpreadConstraints) }}{{ $defaultSpread = append $defaultSpread .name }}{{ end }}
  {{- $pods = append $pods (include "trimaran.pod" (list $ .)) }}
{{- end }}
{{- $users := dict }}
{{- range $user, $wanted := .Values.users }}{{ $_ := set $users $user ($wanted | default dict) }}{{ end }}
{{- $topics := dict }}
{{- range $topic, $wanted := .Values.topics }}{{ $_ := set $topics $topic ($wanted | default dict) }}{{ end }}
{{- $plan := dict
  "name" $name
  "namespace" .Release.Namespace
  "bootstrapServer" (include "trimaran.bootstrap" .)
  "protocol" (include "trimaran.protocol" .)
  "clusterId" (include "trimaran.clusterId" .)
  "voters" (include "trimaran.voters" . | int)
  "controllers" (int .Values.controllers.replicas)
  "replicas" (int .Values.replicas)
  "volumeBytes" (include "trimaran.bytes" .Values.persistence.size | int64)
  "podsChecksum" (join "" $pods | sha256sum)
  "scaleDown" .Values.scaleDown
  "restartWhileUnready" .Values.restartWhileUnready
  "poolsWithDefaultSpread" $defaultSpread
  "needsTrafficPolicy" (and .Values.external.enabled (eq .Values.external.type "NodePort") (empty .Values.external.trafficPolicy) (empty (include "trimaran.advertisesNode" .)))
  "tlsSecret" (include "trimaran.tlsSecret" .)
  "ownCertificateHosts" (ternary nil (append (include "trimaran.hosts" . | fromJsonArray) (printf "*.%s" (include "trimaran.domain" .))) (not (empty (or .Values.tls.existingSecret .Values.tls.certManager.issuerRef))))
  "users" $users
  "topics" $topics
}}

{{- $written := list (printf "%s-nodes" $name) (printf "%s-metrics" $name) (printf "%s-authority" $name) (printf "%s-tls" $name) (printf "%s-user-admin" $name) }}
{{- $read := list (include "trimaran.tlsSecret" .) }}
{{- range $user, $wanted := $users }}
  {{- $written = append $written (printf "%s-user-%s" $name $user) }}
  {{- with $wanted.passwordSecret }}{{ $read = append $read .name }}{{ end }}
{{- end }}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "trimaran.metadata" (list . $hook) | nindent 2 }}
  annotations: {{- toYaml $annotations | nindent 4 }}
data:
  plan.json: {{ toJson $plan | toJson }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "trimaran.metadata" (list . $hook) | nindent 2 }}
  annotations: {{- toYaml $annotations | nindent 4 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "trimaran.metadata" (list . $hook) | nindent 2 }}
  annotations: {{- toYaml $annotations | nindent 4 }}
rules:
  - { apiGroups: [''], resources: [pods, persistentvolumeclaims], verbs: [list] }
  # Kubernetes cannot restrict `create` by resource name.
  - { apiGroups: [''], resources: [secrets, configmaps], verbs: [create] }
  - { apiGroups: [''], resources: [configmaps], verbs: [get, patch], resourceNames: [{{ $name }}-state] }
  - { apiGroups: [''], resources: [secrets], verbs: [get, patch], resourceNames: {{ uniq $written | toJson }} }
  - { apiGroups: [''], resources: [secrets], verbs: [get], resourceNames: {{ uniq $read | toJson }} }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "trimaran.metadata" (list . $hook) | nindent 2 }}
  annotations: {{- toYaml $annotations | nindent 4 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $hook }} }
subjects:
  - { kind: ServiceAccount, name: {{ $hook }}, namespace: {{ quote .Release.Namespace }} }
{{- range $step, $when := $events }}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "trimaran.metadata" (list $ (printf "%s-%s" $name $step)) | nindent 2 }}
  annotations:
    helm.sh/hook: {{ $when }}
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
      annotations: {{ toJson $.Values.hooks.podAnnotations }}
    spec:
      {{- include "trimaran.hookPodBasics" $ | nindent 6 }}
      serviceAccountName: {{ $hook }}
      containers:
        - name: {{ $step }}
          {{- include "trimaran.containerBasics" $ | nindent 10 }}
          args: [chart, {{ $step }}, /etc/trimaran/hook/plan.json]
          resources: {{ toJson $.Values.hooks.resources }}
          volumeMounts:
            - { name: plan, mountPath: /etc/trimaran/hook, readOnly: true }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - { name: plan, configMap: { name: {{ $hook }} } }
        - { name: tmp, emptyDir: {} }
{{- end }}
