# Starts a controller or a broker in its pod.
#
#   node.sh check    checks the settings; the job "prepare" runs it
#   node.sh format   formats the empty volumes as soon as that is safe; the init container runs it
#   node.sh run      runs the server
#
# docs/decisions/0055-helm-chart.md explains the rules.
. "${0%/*}/kubernetes.sh"

id=${POD_NAME##*-}
voters=/etc/conclave/founding/controller.voters
# The directory that the conclave command reads. It has links into the mounted volumes, so that the
# node sees the files that Kubernetes renews there.
node=/run/conclave

# Prints the host and the port at which clients outside Kubernetes reach a listener.
external_address() {  # external_address PORT
  port=$1
  [ "$EXTERNAL_TYPE" != NodePort ] || port=$((port + id))
  echo "$EXTERNAL_HOST:$port" | sed "s/{id}/$id/g"
}

# Sets the settings that differ between the pods.
export_settings() {
  if [ "$ROLE" = controller ]; then
    export CONCLAVE_SET_NODE_ID="$id" CONCLAVE_SET_ADVERTISED_LISTENER="$POD_NAME.$DOMAIN:7300"
    return
  fi
  export CONCLAVE_SET_BROKER_ID="$id" CONCLAVE_SET_ADVERTISED_LISTENER="$POD_NAME.$DOMAIN:7400"
  export CONCLAVE_SET_KAFKA_ADVERTISED_LISTENER="$POD_NAME.$DOMAIN:9092"
  [ ! -s "$node/rack" ] || export CONCLAVE_SET_RACK="$(<"$node/rack")"
  if [ -n "${EXTERNAL_HOST:-}" ]; then
    kafka=$(external_address "$EXTERNAL_KAFKA_PORT")
    grpc=$(external_address "$EXTERNAL_GRPC_PORT")
    export CONCLAVE_SET_ADVERTISED_LISTENERS="external=$kafka,external-grpc=$grpc"
  fi
}

# Checks the settings with a certificate that no cluster trusts.
check_settings() {
  conclave cert authority "$node/authority" --new-cluster >/dev/null
  conclave cert node "$node/tls" --authority "$node/authority" --role "$ROLE" --node-id "$id" \
    --host "$POD_NAME.$DOMAIN${EXTERNAL_HOST:+,${EXTERNAL_HOST//\{id\}/$id}}" >/dev/null
  ln -s "/etc/conclave/config/$ROLE.toml" "$node"
  # A successful check warns that this pod has no data volumes.
  result=$(conclave node check "$node" 2>&1) || fail "$result"$'\n'"No pod was changed. Correct the value ${ROLE}s.settings."
}

find_rack() {
  [ -n "${RACK_LABEL:-}" ] || return 0
  get_object "api/v1/nodes/$MACHINE" | jq --raw-output '.metadata.labels[env.RACK_LABEL] // empty' >"$node/rack"
  [ -s "$node/rack" ] || echo "The machine $MACHINE has no label $RACK_LABEL, so this broker has no rack."
}

# Prints the directories in which the broker has noted that the cluster has removed it.
decommissioned_directories() {
  for marker in /var/lib/conclave/data-*/data/decommissioned; do echo "${marker%/*}"; done
}

# A decommissioned broker can return only with new directories. The directory with the marker moves
# last, so that the next attempt completes an interrupted one.
quarantine_decommissioned_data() {
  marked=$(decommissioned_directories)
  [ -n "$marked" ] || return 0
  for directory in /var/lib/conclave/data-*/data; do
    [ -e "$directory/decommissioned" ] || mv -T "$directory" "$directory.decommissioned-$POD_UID" || return
  done
  for directory in $marked; do mv -T "$directory" "$directory.decommissioned-$POD_UID" || return; done
}

link_files() {
  mkdir -p "$node/tls"
  for file in ca.crt tls.crt tls.key; do
    ln -sf "/etc/conclave/tls/$ROLE-$id.$file" "$node/tls/$file"
  done
  ln -sf "/etc/conclave/config/$ROLE.toml" "$node/$ROLE.toml"
  [ "$ROLE" != controller ] || ln -sf "$voters" "$node/controller.voters"
}

# Succeeds if the value replaceLostDisk names this very pod, and the pod has not used it yet.
is_asked_to_replace() {
  request=/etc/conclave/lost-disks/$POD_NAME
  [ ! -e "$node/disk-was-replaced" ] && [ -e "$request" ] && [ "$(cat "$request")" = "$POD_UID" ]
}

explain_replacement() {
  echo "If the volume of this pod is lost for good, allow the pod to format the empty one:"
  echo "  helm upgrade --namespace $NAMESPACE $RELEASE CHART --reuse-values --no-hooks" \
    "--set replaceLostDisk.$POD_NAME=$POD_UID"
  echo "Read 'A volume is lost' in docs/kubernetes.md first."
}

# Fails if a broker has an empty volume beside formatted ones. The broker would run without that
# volume, and this script could not format it later. A volume that cannot be read does not count.
check_no_volume_is_empty() {
  for volume in /var/lib/conclave/data-*; do
    if ls "$volume" >/dev/null 2>&1 && [ ! -e "$volume/data/meta.properties" ]; then
      echo "The volume $volume is empty, but this broker has run before. Nothing was formatted."
      explain_replacement
      return 1
    fi
  done
}

# Prints the reason if it fails.
try_format() {
  link_files || return
  if [ ! -e "$node/tls/tls.crt" ]; then
    echo "The secret $RELEASE-$ROLE-tls has no certificate for $ROLE $id. The job $RELEASE-prepare" \
      "issues it if the value ${ROLE}s.replicas includes this pod."
    return 1
  fi
  quarantine_decommissioned_data || return
  if is_asked_to_replace; then
    conclave node format --replace-lost-disk "$node" && : >"$node/disk-was-replaced"
  elif result=$(conclave --timeout 10 node format "$node" 2>&1); then
    check_no_volume_is_empty && echo "$result"
  else
    echo "$result"
    case $result in *--replace-lost-disk*) explain_replacement ;; esac
    return 1
  fi
}

# The step waits and does not exit, so that the pod continues soon after the operator has acted, and
# so that the operator can run commands in it.
format() {
  previous=""
  until outcome=$(try_format 2>&1); do
    [ "$outcome" = "$previous" ] || printf '%s\nThe pod waits and tries again.\n' "$outcome"
    previous=$outcome
    sleep 2
  done
  echo "$outcome"
}

# No controller runs while the initial voters exist. So nothing is stored yet as long as empty
# volumes can found a quorum.
await_end_of_founding() {
  [ ! -s "$voters" ] ||
    echo "The controller starts when the job $RELEASE-end-founding-* has emptied the ConfigMap" \
      "$RELEASE-founding. The job does that when all controllers have formatted their volumes."
  while [ -s "$voters" ]; do sleep 1; done
}

export_settings
case $1 in
  check) check_settings ;;
  format)
    find_rack
    format
    ;;
  run)
    await_end_of_founding
    [ -z "$(decommissioned_directories)" ] ||
      echo "This broker was decommissioned. Lower brokers.replicas, or delete the pod to let it join again."
    exec "conclave-$ROLE" --config "$node/$ROLE.toml"
    ;;
  *) echo "usage: node.sh check|format|run" >&2; exit 2 ;;
esac
