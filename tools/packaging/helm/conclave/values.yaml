# docs/kubernetes.md explains how to install and operate the cluster.

image:
  # Push the image to a registry of your own, and name it here.
  repository: conclave
  # The default is the version of the chart.
  tag: ""
  pullPolicy: IfNotPresent
  # The names of the secrets with which Kubernetes logs in to the registry.
  pullSecrets: []

clusterDomain: cluster.local

certificates:
  # The lifetime of a certificate. A job renews it when a third of this time is left.
  validDays: 365
  # When that job runs, in the format of cron.
  schedule: "17 3 * * *"

# The topics, ACLs, quotas and live settings, as the text of a file for `conclave apply`; see
# docs/topics-as-code.md. A job applies it after each installation, upgrade and rollback.
clusterFile: ""

# The bucket for old records and the backup; see docs/bucket.md.
bucket:
  # An example is s3://BUCKET/PREFIX?region=eu-west-1.
  url: ""
  # A secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. A web identity needs none.
  credentialsSecret: ""

# Each list has the peers of a NetworkPolicy. The default admits the pods of all namespaces, and an
# empty list admits only the pods of this release. Only these reach the controllers' port 7300.
networkPolicy:
  enabled: true
  # These peers reach the brokers' ports 9092 and 7400.
  clients: [{namespaceSelector: {}}]
  # These peers reach the web console.
  console: [{namespaceSelector: {}}]
  # These peers reach the ports with metrics, which include that of the console.
  monitoring: [{namespaceSelector: {}}]

# From Kubernetes 1.30 on, a ValidatingAdmissionPolicy keeps kubectl from removing a broker that is
# not empty, and from applying unchecked settings. Creating it needs rights beyond the namespace.
guard:
  enabled: true

# The pods of the chart's jobs.
jobs:
  resources:
    requests: {cpu: 100m, memory: 64Mi}
  podAnnotations: {}

# Allows one pod to format its empty volumes, although the cluster knows its id. The key is the name
# of the pod, and the value is its UID. The log of the waiting pod shows both. A later pod with the
# same name has another UID, so an old entry does nothing.
replaceLostDisk: {}

controllers:
  replicas: 3
  # Overrides image.tag, so that you can upgrade the controllers before the brokers.
  imageTag: ""
  # Further settings from docs/configuration.md, such as `broker.session.timeout.ms: 9s`.
  settings: {}
  storage:
    size: 10Gi
    # The default is the default storage class of the Kubernetes cluster.
    className: ""
  resources:
    requests: {cpu: 250m, memory: 512Mi}
  # "required" puts each controller on a machine of its own. "preferred" lets them share machines.
  antiAffinity: required
  # These three values also apply to the jobs, the console and the administrator's pod.
  nodeSelector: {}
  tolerations: []
  priorityClassName: ""
  podAnnotations: {}
  # Volumes for files that settings name, such as oidc.keys.file. The job that checks the settings
  # mounts them too, so they must exist before the installation.
  extraVolumes: []
  extraVolumeMounts: []

# Values without a comment have the same meaning as those of the controllers.
brokers:
  # Lower this number by one at a time. The upgrade first moves all replicas away from the last broker.
  replicas: 3
  # A broker takes its rack from this label of its machine. That needs a ClusterRole; "" leaves it out.
  rackLabel: topology.kubernetes.io/zone
  # The annotations of the brokers' service account, such as a role that may use the bucket.
  serviceAccountAnnotations: {}
  settings: {}
  storage:
    # The number of volumes of each broker. Each of them has this size.
    volumes: 1
    size: 100Gi
    className: ""
  resources:
    requests: {cpu: "1", memory: 2Gi}
  antiAffinity: required
  nodeSelector: {}
  tolerations: []
  priorityClassName: ""
  podAnnotations: {}
  extraVolumes: []
  extraVolumeMounts: []

# Gives each broker a service for Kafka and gRPC clients outside Kubernetes.
external:
  enabled: false
  # LoadBalancer uses the ports 9094 (Kafka) and 7404 (gRPC). NodePort uses nodePortBase.
  type: LoadBalancer
  # The name at which clients reach a broker, such as "broker-{id}.example.com". {id} stands for the
  # id of the broker. With NodePort, all brokers may have the same name.
  host: ""
  # Broker N gets the node ports that are N higher than these numbers.
  nodePortBase: {kafka: 30900, grpc: 30700}
  # With "Local", brokers see the addresses of their clients, for ACLs and the audit log.
  trafficPolicy: Cluster
  # The annotations of each service. {id} in a value stands for the id of the broker.
  annotations: {}

# A pod with the conclave command and the administrator's key. Enable it only while you need it.
admin:
  enabled: false
  resources:
    requests: {cpu: 10m, memory: 64Mi}

# The web console. It has no login of its own: each user logs in, and has their own permissions.
console:
  enabled: true
  # Forbids all changes through the console, whatever the user's permissions are.
  readOnly: false
  # The secret with tls.crt and tls.key for HTTPS. By default, the cluster's authority issues them.
  tlsSecret: ""
  # Further names at which browsers reach the console, such as that of an ingress. The console
  # always accepts localhost and the names in its certificate.
  hostNames: []
  # Further options of `conclave console`, such as those for single sign-on or a schema registry.
  extraArgs: []
  # A secret with files that these options name. The console has them in /etc/conclave/secret.
  extraSecret: ""
  resources:
    requests: {cpu: 50m, memory: 128Mi}
