# See docs/deploy/kubernetes.md in the Trimaran repository.

image:
  # The image is not published. Build deploy/Dockerfile and push it to your own registry.
  repository: trimaran
  tag: 0.8.0
  pullPolicy: IfNotPresent
  # Names of image pull secrets.
  pullSecrets: []

# Number of brokers. Pod N is broker N.
replicas: 3
# How many of the first brokers are also quorum voters. Defaults to 3, or 1 with fewer than 3
# replicas. Cannot change after installation.
voters: null
# Behavior when `replicas` is reduced: `drain` reassigns partitions away from the removed brokers,
# and `refuse` fails the upgrade while they still hold partitions.
scaleDown: drain
# Allow an upgrade that would stop a ready pod while another pod is down.
restartWhileUnready: false
# Derived from the namespace and name by default. Cannot change after installation.
clusterId: ''
clusterDomain: cluster.local
# Name prefix for Kubernetes objects. Defaults to the release name.
fullnameOverride: ''

# Kafka broker configs for every node, such as `log.retention.hours: 48`. Changes trigger a rolling
# restart.
config: {}

auth:
  # Enable SCRAM-SHA-512 authentication and ACLs. The super user `admin` is always created.
  enabled: true

# SCRAM users. Each gets a secret NAME-user-USER with the keys `password` and `client.properties`.
users: {}
#  shop:
#    acls:
#      - { allow: [read, write], topic: orders, group: 'shop-*' }
#    quotas: { producer_byte_rate: 10485760 }
#    passwordSecret: { name: shop-login, key: password }
#    superUser: false

# Topics to create or update. Removing a topic from this list does not delete it.
topics: {}
#  orders:
#    partitions: 6
#    replicationFactor: 3
#    config: { retention.ms: 86400000 }

tls:
  # Enable TLS. Unless `existingSecret` or `certManager` is set, the first installation generates a
  # CA and a certificate.
  enabled: true
  # A secret with tls.crt, tls.key and ca.crt. Public CAs do not issue certificates for
  # cluster.local names.
  existingSecret: ''
  certManager:
    # The cert-manager issuer, such as { name: company-ca, kind: ClusterIssuer }.
    issuerRef: {}
  # Additional hostnames and IP addresses for the certificate.
  extraHosts: []

external:
  # Create one service per broker for clients outside Kubernetes.
  enabled: false
  # NodePort, LoadBalancer, or ClusterIP if you run your own proxy.
  type: NodePort
  # The hostname that brokers advertise to external clients. {ordinal} is replaced by the pod's
  # ordinal. With NodePort, {nodeName} and {nodeIP} stand for the pod's Kubernetes node.
  host: ''
  # Alternative to `host`: one hostname or IP address per broker.
  hosts: []
  # `Local`, the default, preserves clients' addresses, but a NodePort then works only on the pod's
  # own Kubernetes node. With `Cluster`, ACLs and limits see the nodes' addresses. NodePort with a
  # fixed host needs an explicit value.
  trafficPolicy: ''
  # With NodePort, broker N uses this port plus N.
  firstNodePort: 30090
  # With LoadBalancer or ClusterIP, every broker uses this port.
  port: 9094
  # Annotations for each service. {ordinal} and {host} are substituted.
  annotations: {}
  loadBalancerSourceRanges: []

persistence:
  # Volume size per broker. As in Kafka, the default retention is 7 days with no size limit.
  size: 10Gi
  storageClass: ''
  # More volumes per broker (JBOD), such as [{ name: disk2, size: 100Gi }]. Each is a log directory
  # at /mnt/trimaran/NAME/data. `size` and `storageClass` default to those above.
  additionalVolumes: []

tieredStorage:
  # Copy topics with `remote.storage.enable: true` to an S3 bucket, and back up the cluster there.
  enabled: false
  bucket: ''
  # Required unless `endpoint` is set.
  region: ''
  # The URL of an S3-compatible store. Defaults to Amazon S3.
  endpoint: ''
  # Prefix of all object keys, such as kafka/.
  prefix: ''
  # A secret with the keys AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. Without it, brokers use the
  # AWS SDK's default credential chain.
  existingSecret: ''

serviceAccount:
  # Annotations for the nodes' service account, such as `eks.amazonaws.com/role-arn`.
  annotations: {}

resources:
  requests: { cpu: 250m, memory: 1Gi }
  # A node sizes its buffers according to the memory limit. The minimum is 512Mi.
  limits: { memory: 1Gi }

nodeSelector: {}
tolerations: []
affinity: {}
# With `required`, the default, pods share a Kubernetes node only if there are too few nodes. With
# `preferred`, they also do if the others are full or cannot attach their volumes.
spreadOverHosts: ''
# Replaces `spreadOverHosts`, and the preference for different zones.
topologySpreadConstraints: []

controllers:
  # Number of dedicated controllers (1, 3 or 5), with ids starting at 9000. With 0, the first
  # brokers are the voters. Cannot change after installation.
  replicas: 0
  persistence:
    size: 2Gi
    storageClass: ''
  resources:
    requests: { cpu: 100m, memory: 512Mi }
    limits: { memory: 512Mi }
  nodeSelector: {}
  tolerations: []
  affinity: {}
  topologySpreadConstraints: []

rack:
  # Set each broker's rack from the `nodeLabel` of its Kubernetes node. Requires a ClusterRole that
  # can read nodes.
  enabled: false
  nodeLabel: topology.kubernetes.io/zone

console:
  enabled: true
  readOnly: false
  ingress:
    enabled: false
    className: ''
    host: ''
    # TLS secret for the ingress. The console accepts passwords only over HTTPS.
    tlsSecret: ''
    annotations: {}

schemaRegistry:
  # Serve the schema registry on port 8081 of the bootstrap service, with the brokers' certificate,
  # users and ACLs.
  enabled: false

metrics:
  serviceMonitor:
    # Create a ServiceMonitor for the Prometheus Operator.
    enabled: false
    # Also create a PrometheusRule, with the same labels, that fires while no node reports metrics.
    # Recommended. It is opt-in, because the installer needs permission to create that resource.
    alertIfAbsent: false
    interval: 30s
    labels: {}

networkPolicy:
  # Restrict the inter-node port to this release's pods.
  enabled: true
  # NetworkPolicy peers that may connect to port 9092 and the schema registry. Defaults to all.
  clients: []
  # NetworkPolicy peers that may connect to the console and metrics. Defaults to all, or to pods in
  # this namespace if TLS and authentication are disabled.
  http: []

podDisruptionBudget:
  enabled: true

podLabels: {}
podAnnotations: {}
priorityClassName: ''
# Closing many logs takes minutes. A node aborts its own shutdown after 30 s without progress.
terminationGracePeriodSeconds: 600
# On OpenShift, set runAsUser, runAsGroup and fsGroup to null.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1001
  runAsGroup: 1001
  fsGroup: 1001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: { type: RuntimeDefault }
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: { drop: [ALL] }
extraEnv: []
extraVolumes: []
extraVolumeMounts: []

# Settings for the install and upgrade hook pods and the `helm test` pod.
hooks:
  # Before an upgrade, check that the new image starts with the nodes' configuration. The check's
  # pod also gets `extraEnv` and `extraVolumes`, so disable it if a second pod cannot use them.
  checkConfig: true
  resources:
    requests: { cpu: 50m, memory: 128Mi }
    limits: { memory: 512Mi }
  podAnnotations: {}
