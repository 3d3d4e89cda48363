# docs/operate/kubernetes.md explains the installation. values.schema.json rejects unknown keys.

# Prefix of every image.repository, such as registry.example.com/milena.
imageRegistry: ''
imagePullPolicy: IfNotPresent
# A list of { name: SECRET }.
imagePullSecrets: []
clusterDomain: cluster.local
# How long the cluster's DNS may return the old address of a pod. A new controller or broker pod is not ready before
# this time has passed, so that its peers can reach it when the next pod stops.
dnsCacheSeconds: 30

quorum:
  # The controllers of another release or outside Kubernetes, as host:port. Empty: the controllers of this release.
  bootstrapServers: []

security:
  # TLS, authentication and ACLs on every listener. With false, every pod of the Kubernetes cluster has full access.
  enabled: true
  # Secret whose key `password` is the SASL/PLAIN password of the super user `admin`. Default: RELEASE-admin.
  adminSecret: ''
  certManager:
    # Whether cert-manager creates the TLS secrets. With false, the secrets must exist.
    enabled: false
    # An issuer that signs for this Milena cluster only, and that writes ca.crt.
    issuerRef: { name: '', kind: Issuer, group: cert-manager.io }

# Keys of server.properties for all services. A change restarts all services; prefer the `config` of one service.
# Put a value in quotes if Helm would change it as a number, such as 007, 1.10 or 9223372036854775807.
config: {}

# On OpenShift, set runAsUser, runAsGroup and fsGroup to null.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  # Otherwise the kubelet changes the owner of every log segment at every start.
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: { type: RuntimeDefault }

podMonitor:
  # Whether to create a PodMonitor of the Prometheus Operator for each service.
  enabled: false
  # The job of all services, with `milena` in its name; by default milena/NAMESPACE/RELEASE. Releases of one cluster share it.
  job: ''
  labels: {}

networkPolicy:
  # Whether to create a NetworkPolicy for each service. The Milena pods of this namespace reach the ports that they need.
  enabled: true
  # Who else may connect: `all`, or a list of NetworkPolicy peers (podSelector, namespaceSelector, ipBlock). [] is none.
  from:
    # Port 9092 of the brokers.
    kafkaClients: all
    # The listener of broker.external.
    externalClients: all
    # Ports 9644 and 8080 of the gateways.
    adminClients: all
    # Port 2181 of the shims.
    zookeeperClients: all
    # Ports 8081 and 9645 of the schema registries.
    registryClients: all
    # Port 9404 of every service. It shows the names of topics and groups without authentication.
    monitoring: []
    # Ports 9093 and 9094, for nodes of this Milena cluster in other namespaces or outside Kubernetes.
    otherNodes: []

# Besides the keys below, each of the five services accepts:
#   tlsSecret: secret with tls-combined.pem (key and certificate) and ca.crt. Default: RELEASE-SERVICE-tls.
#   extraDnsNames: more names for the certificate that cert-manager issues.
#   env, podAnnotations, nodeSelector, tolerations, affinity, priorityClassName: as in a pod.
#   topologySpreadConstraints: replaces the default, which prefers different zones and nodes.
#     A constraint without a labelSelector gets that of the service's pods.
# An empty image.tag stands for the chart's appVersion.
# No service has a CPU limit, because a throttled process misses heartbeats.

controller:
  enabled: true
  image: { repository: milena-controller-quorum, tag: '' }
  replicas: 3
  # Node id and ordinal of the first pod. Do not change it after the installation.
  firstId: 1001
  # Whether the controllers create a new cluster when ALL their volumes and those of this release's brokers are empty.
  # Ignored with quorum.bootstrapServers.
  autoBootstrap: true
  storage: { size: 10Gi, className: '' }
  resources:
    requests: { cpu: 250m, memory: 1Gi }
    limits: { memory: 1Gi }
  config:
    default.replication.factor: 3
    min.insync.replicas: 2

broker:
  enabled: true
  image: { repository: milena-broker, tag: '' }
  replicas: 3
  # Node id and ordinal of the first pod. Do not change it after the installation.
  firstId: 1
  # The most broker pods of this release on one Kubernetes node. With a limit, this release's controllers also reject a
  # topic that has more replicas than there are nodes with brokers. 0 is no limit, which a cluster of one node needs.
  maxPerNode: 0
  storage: { size: 100Gi, className: '' }
  resources:
    requests: { cpu: 1, memory: 4Gi }
    limits: { memory: 4Gi }
  # Without broker.rack here, the rack is the pod's zone (Kubernetes 1.35 or later).
  # Without broker.machine.id, the machine is the pod's node.
  config:
    default.replication.factor: 3
    min.insync.replicas: 2
    offsets.topic.replication.factor: 3
    transaction.state.log.replication.factor: 3
    share.coordinator.state.topic.replication.factor: 3
  # An existing ServiceAccount for the broker pods, such as one with an IAM role for the bucket.
  serviceAccountName: ''
  # Tiered storage, and the backup that `milena restore` reads. The network policies do not limit outgoing connections.
  tieredStorage:
    # s3://BUCKET/PREFIX, which no other cluster may use. Empty: no tiered storage.
    url: ''
    # The URL of an S3-compatible service. Empty: Amazon S3.
    endpoint: ''
    region: ''
    # Secret with the keys AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. Empty: the role of the ServiceAccount or the node.
    credentialsSecret: ''
    # Secret whose key `key` encrypts the backup. Keep a copy outside Kubernetes, because a restore needs it.
    backupKeySecret: ''
    # The `url` of the cluster that `milena restore` restores into this one.
    restoreUrl: ''
  # Before an upgrade or a rollback lowers `replicas`, a Job with cli.image decommissions the brokers that go away.
  scaling:
    # The gRPC address of a gateway, as host:port, for that Job and the CLI pod. Empty: the gateway of this release.
    adminServer: ''
    # Options of `milena broker decommission`, such as --throttle=50000000 or --allow-rack-loss.
    decommissionOptions: []
  # A listener for clients outside Kubernetes, with one Service for each broker. {id} stands for the node id.
  external:
    enabled: false
    # LoadBalancer or NodePort.
    type: LoadBalancer
    # The host name that a broker advertises, such as broker-{id}.kafka.example.com.
    host: ''
    # The port of each load balancer.
    port: 9092
    # The node port of the first broker. Each further broker has the next port.
    firstNodePort: 30092
    annotations: {}
    loadBalancerSourceRanges: []

gateway:
  enabled: true
  image: { repository: milena-admin-gateway, tag: '' }
  replicas: 2
  service: { type: ClusterIP, annotations: {} }
  resources:
    requests: { cpu: 100m, memory: 512Mi }
    limits: { memory: 512Mi }
  config: {}

shim:
  enabled: true
  image: { repository: milena-zookeeper-shim, tag: '' }
  replicas: 2
  service: { type: ClusterIP, annotations: {} }
  resources:
    requests: { cpu: 100m, memory: 512Mi }
    limits: { memory: 512Mi }
  config: {}

registry:
  enabled: true
  image: { repository: milena-schema-registry, tag: '' }
  replicas: 2
  service: { type: ClusterIP, annotations: {} }
  resources:
    requests: { cpu: 100m, memory: 1Gi }
    limits: { memory: 1Gi }
  config:
    schema.registry.topic.replication.factor: 3

# An idle pod for `kubectl exec`, in which the `milena` command connects to this release's brokers as `admin`.
# The Job of broker.scaling uses this image and these resources even if the pod is disabled.
cli:
  enabled: false
  image: { repository: milena-cli, tag: '' }
  resources:
    requests: { cpu: 10m, memory: 64Mi }
    limits: { memory: 512Mi }
