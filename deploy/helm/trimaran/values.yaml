# docs/deploy/kubernetes.md in Trimaran's repository is the manual.

image:
  # The image is in no public registry: build deploy/Dockerfile, and push it to yours.
  repository: trimaran
  tag: latest
  pullPolicy: IfNotPresent
  # Names of secrets.
  pullSecrets: []

# Brokers. Pod N is broker N.
replicas: 3
# The first pods also vote in the quorum: 3 of them, or 1 if there are fewer. Fixed at installation.
voters: null
# What an upgrade to fewer replicas does: `drain` moves the partitions off the brokers that go, and `refuse` fails while they have any.
scaleDown: drain
# An upgrade that would stop a ready pod while another one is down is refused, unless this is true.
restartWhileUnready: false
# By default it follows from the namespace and the name. Fixed at installation.
clusterId: ''
clusterDomain: cluster.local
# The objects are named after the release, unless this gives another name.
fullnameOverride: ''

# Kafka's keys for every node, as in `log.retention.hours: 48`. A change restarts the pods, one after the other.
config: {}

auth:
  # SCRAM-SHA-512 and ACLs. The super user `admin` is always there.
  enabled: true

# Each user gets the secret NAME-user-USER, with `password` and `client.properties`.
users: {}
#  shop:
#    acls:
#      - { allow: [read, write], topic: orders, group: 'shop-*' }
#    quotas: { producer_byte_rate: 10485760 }
#    passwordSecret: { name: shop-login, key: password }
#    superUser: false

# Topics are created and changed, and never deleted.
topics: {}
#  orders:
#    partitions: 6
#    replicationFactor: 3
#    config: { retention.ms: 86400000 }

tls:
  # Without one of the next two, the first installation makes an authority and a certificate.
  enabled: true
  # A secret with tls.crt, tls.key and ca.crt. Public authorities do not certify cluster.local names.
  existingSecret: ''
  certManager:
    # As in { name: company-ca, kind: ClusterIssuer }.
    issuerRef: {}
  # Further names and addresses for the certificate.
  extraHosts: []

external:
  # Gives each broker a service for clients outside of Kubernetes.
  enabled: false
  # NodePort, LoadBalancer, or ClusterIP behind a proxy of your own.
  type: NodePort
  # The name under which clients reach a broker. {ordinal} stands for the number of its pod.
  host: ''
  # In the place of `host`: one name or address for each broker.
  hosts: []
  # With NodePort, broker N has this port plus N.
  firstNodePort: 30090
  # With the other types, every broker has this port.
  port: 9094
  # For each service. {ordinal} and {host} are filled in.
  annotations: {}
  loadBalancerSourceRanges: []

persistence:
  # For each broker. As in Kafka, records are kept for 7 days by default, with no size limit.
  size: 10Gi
  storageClass: ''

resources:
  requests: { cpu: 250m, memory: 1Gi }
  # A node sizes its buffers by this limit. The least is 512Mi.
  limits: { memory: 1Gi }

nodeSelector: {}
tolerations: []
affinity: {}
# By default, pods spread over machines and zones as far as there are any.
topologySpreadConstraints: []

controllers:
  # 1, 3 or 5 pods that only vote, with ids from 9000 on. With 0, the first brokers vote. Fixed at installation.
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
  # A broker's rack is this label of its machine. It takes a ClusterRole that may read nodes.
  enabled: false
  nodeLabel: topology.kubernetes.io/zone

console:
  enabled: true
  readOnly: false
  ingress:
    enabled: false
    className: ''
    host: ''
    # The console takes passwords only over HTTPS.
    tlsSecret: ''
    annotations: {}

metrics:
  serviceMonitor:
    # For the Prometheus Operator.
    enabled: false
    interval: 30s
    labels: {}

networkPolicy:
  # Only nodes reach the port of nodes.
  enabled: true
  # Peers of a NetworkPolicy that may reach port 9092. By default, all.
  clients: []
  # The same for the console and the metrics. By default all, or without TLS and logins the pods of this namespace.
  http: []

podDisruptionBudget:
  enabled: true

podLabels: {}
podAnnotations: {}
priorityClassName: ''
terminationGracePeriodSeconds: 30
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

# The pods that run before and after an installation or upgrade, and that of `helm test`.
hooks:
  resources:
    requests: { cpu: 50m, memory: 128Mi }
    limits: { memory: 512Mi }
  podAnnotations: {}
