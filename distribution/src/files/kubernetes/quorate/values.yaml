# The image that container/Dockerfile builds.
image:
  repository: quorate
  tag: latest
  pullPolicy: IfNotPresent
imagePullSecrets: []

clusterDomain: cluster.local

# Runs 'quorate server run' in the pods of the stores, and no pods for placement drivers: the first pd.replicas servers contain them.
# Of the values of pd, only replicas and extraArgs apply then. With false, the placement drivers have pods of their own.
# Without a value, a new installation runs servers, and an existing one keeps its form.
servers: null

# With servers: declares that all volumes were restored from snapshots, and accepts the loss of later writes (docs/recovery.md).
# Set it only while all pods are stopped. Each name acts once, so it may stay. Quote a name such as "2027.10".
restore:
  name: ""
  # Names of the pods without a restored volume.
  lostServers: []

# Placement drivers: 1, 3 or 5. Do not change the number of an existing cluster.
pd:
  replicas: 3
  storage: {size: 8Gi, className: ""}
  resources:
    requests: {cpu: 250m, memory: 512Mi}
    limits: {memory: 512Mi}
  # Further options of 'quorate pd run', such as --max-replicas=5.
  extraArgs: []
  nodeSelector: {}
  tolerations: []

# Stores. To remove some, drain them first: 'quorate store drain ID'. A retired store whose pod returns joins as a new one.
store:
  replicas: 3
  storage: {size: 100Gi, className: ""}
  # The launcher sizes heap, buffers and caches by the memory limit.
  resources:
    requests: {cpu: "1", memory: 4Gi}
    limits: {memory: 4Gi}
  # Time to transfer leaderships before a pod ends.
  shutdownTimeoutSeconds: 30
  extraArgs: []
  nodeSelector: {}
  tolerations: []

# A small pod of the same image replaces outdated pods one at a time, when all others are ready and the cluster survives it. It may list the
# pods of the namespace and delete those of this release. With false, Kubernetes updates the pods, also while another one has failed.
safeUpdates: true

# Keys at which the first regions of a new cluster are split.
splitKeys: []

# Whether two pods of a kind may never share a node (required) or should not (preferred).
antiAffinity: required

# Spreads the replicas of each region over zones and nodes. Pods must have the label topology.kubernetes.io/zone, which Kubernetes
# copies from their nodes with the feature gate PodTopologyLabelsAdmission. Without it, replicas are spread over nodes only.
zones: false

# A secret with the file "key", at least 32 random bytes: needed for users and roles (docs/security.md).
clusterKeySecret: ""

# A secret with ca.crt, tls.crt and tls.key for all connections (docs/security.md).
tlsSecret: ""

# With tlsSecret, whether clients need a certificate of its authority: none, required, or user (required, and its common name is the user).
clientCertificates: none

# The ports of namespaces by their names, such as {shop: 2479}, as given to 'quorate namespace create --port'. Each gets a service
# RELEASE-ns-NAME with port 2379. Changing them restarts no pod.
namespacePorts: {}

# Adds the annotations by which many Prometheus installations find pods.
prometheusAnnotations: true

# The namespaces of Kubernetes whose pods may read the metrics, which name tenants and users.
metricsFromNamespaces: [monitoring]
