# Gives the running cluster the bucket and the clusterFile of the values.
. "${0%/*}/kubernetes.sh"

# A topic that is created while brokers are still missing would get too few replicas.
await_brokers() {
  until conclave broker list --output json |
    jq --exit-status "[.brokers[] | select(.state == \"active\")] | length >= $BROKERS" >/dev/null; do
    sleep 5
  done
}

# All brokers must have the new settings before they can test the bucket.
await_rollout() {
  until get_object "$apps/statefulsets/$RELEASE-broker" | jq --exit-status \
    '.status.observedGeneration == .metadata.generation and .status.currentRevision == .status.updateRevision' >/dev/null; do
    sleep 5
  done
}

set_bucket() {
  local present
  present=$(conclave bucket status --output json | jq --raw-output .url)
  [ "$present" != "$BUCKET_URL" ] || return 0
  await_rollout
  await_brokers
  conclave bucket set "$BUCKET_URL"
}

# The deadline of the job limits the waits.
echo "The job waits for $BROKERS active brokers."
await_brokers
[ -z "$BUCKET_URL" ] || set_bucket
# An upgrade must not undo what an operator has denied in an emergency.
[ ! -s /etc/conclave/config/cluster.toml ] || conclave apply --keep-denials /etc/conclave/config/cluster.toml
