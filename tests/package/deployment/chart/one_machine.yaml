# These values fit the cluster onto one small and busy machine.
image: {repository: registry.example.com/conclave}
controllers:
  antiAffinity: preferred
  resources: {requests: {cpu: 200m, memory: 64Mi}}
  settings: {balance.settle.ms: 5s, broker.session.timeout.ms: 18s}
brokers:
  antiAffinity: preferred
  resources: {requests: {cpu: 200m, memory: 64Mi}}
