apiVersion: v2
name: conclave
description: A secured Conclave cluster, a replicated commit log that also serves Kafka clients
type: application
version: 1.0.0-rc1
appVersion: "1.0.0-rc1"
# The StatefulSets count their pods from 1, which older versions cannot do.
kubeVersion: ">=1.27.0-0"
