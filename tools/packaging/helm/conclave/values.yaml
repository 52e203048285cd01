# docs/kubernetes.md explains how to install and operate the cluster.

image:
  # Push the image to a registry of your own, and name it here.
  repository: conclave
  # The default is the version of the chart.
  tag: ""
  pullPolicy: IfNotPresent
  # The names of the secrets with which Kubernetes logs in to the registry.
  pullSecrets: []

# The job that ends the founding of the quorum runs this image.
kubectlImage: registry.k8s.io/kubectl:v1.34.3

clusterDomain: cluster.local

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
  nodeSelector: {}
  tolerations: []
  priorityClassName: ""
  podAnnotations: {}
  # Volumes for files that settings name, such as oidc.keys.file.
  extraVolumes: []
  extraVolumeMounts: []

# The values have the same meaning as those of the controllers.
brokers:
  replicas: 3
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

# A pod with the conclave command and the administrator's certificate.
admin:
  enabled: true
  resources:
    requests: {cpu: 10m, memory: 64Mi}

# The web console. It has no login of its own: each user logs in, and has their own permissions.
console:
  enabled: true
  # Forbids all changes through the console, whatever the user's permissions are.
  readOnly: false
  # The secret with tls.crt and tls.key for HTTPS. The default is RELEASE-console-tls.
  tlsSecret: ""
  # Further names at which browsers reach the console, such as that of an ingress. The console
  # always accepts localhost and the names in its certificate.
  hostNames: []
  resources:
    requests: {cpu: 50m, memory: 128Mi}
