# Prepares an installation, an upgrade or a rollback. If this script fails, Helm changes no pod.
for library in kubernetes secrets certificates founding shrinking; do . "${0%/*}/$library.sh"; done

# prepare_role ROLE COUNT CHECKSUM: gives exactly the wanted nodes a certificate, and lets the change
# pass the policy of templates/guard.yaml.
prepare_role() {
  local id
  for id in $(certified_ids "$1"); do [ "$id" -le "$2" ] || rm "$1-tls/$1-$id".*; done
  store_node_certificates "$1" $(seq "$2")
  annotate "$1" "{\"conclave/prepared-replicas\": \"$2\", \"conclave/prepared-settings\": \"$3\", \"conclave/decommission\": null}"
}

# With another URL, the restarted brokers could refuse the present bucket. A cluster that does not
# answer passes the check, because the change may be its repair.
check_bucket_stays() {
  local present
  [ -n "$ONLY_BUCKET_URL" ] || return 0
  present=$(get_object "$apps/statefulsets/$RELEASE-broker")
  [ -n "$present" ] || return 0
  if ! present=$(administer bucket status --output json | jq --raw-output '.url // empty') && [ -z "$present" ]; then
    echo "The cluster has not reported its bucket, so the job cannot check bucket.url."
  fi
  [ -z "$present" ] || [ "$present" = "$ONLY_BUCKET_URL" ] ||
    fail "The bucket of the cluster is $present, but bucket.url is $ONLY_BUCKET_URL. No pod was changed. To move the bucket," \
      "keep bucket.url, list both places in the brokers' setting bucket.allowed, and run 'conclave bucket move'. Then change bucket.url."
}

load_secrets
found_cluster_if_new
open_authority
check_founding_fits_authority
store_admin_certificate
store_console_certificate
check_no_voter_is_removed
check_no_volume_is_dropped
check_bucket_stays
cancel_abandoned_decommission
decommission_surplus_broker
# The certificates may have been renewed during a long decommission.
load_secret controller-tls
load_secret broker-tls
prepare_role controller "$CONTROLLERS" "$CONTROLLER_CHECKSUM"
prepare_role broker "$BROKERS" "$BROKER_CHECKSUM"
