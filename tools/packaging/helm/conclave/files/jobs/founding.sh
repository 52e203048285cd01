# Functions that create the authority and the initial voters of a new cluster.
# docs/decisions/0082-the-chart-runs-jobs.md explains why this happens only once.

# Fails if a volume may have data. `kubectl apply` creates the StatefulSets together with this job, so
# their own claims count only if a pod has got past its formatting.
check_no_volume_was_used() {
  local selector="labelSelector=app.kubernetes.io/instance=$RELEASE,app.kubernetes.io/component+in+(controller,broker)" used
  get_object "$core/persistentvolumeclaims" >claims.json
  get_object "$apps/statefulsets?$selector" >sets.json
  get_object "$core/pods?$selector" >pods.json
  used=$(jq --slurp --raw-output '. as [$claims, $sets, $pods]
    | ([$sets.items[].metadata.creationTimestamp] | min) as $installed
    | [($claims.items[].metadata | select(.name | test("^data-[0-9]+-\(env.RELEASE)-(controller|broker)-[0-9]+$"))
        | select($installed == null or .creationTimestamp < $installed).name),
       ($pods.items[] | select(any(.status.conditions[]?; .type == "Initialized" and .status == "True")).metadata.name)]
    | join(", ")' claims.json sets.json pods.json)
  [ -z "$used" ] ||
    fail "The secrets of the release $RELEASE are missing, but these may have the data of a cluster: $used." \
      "Nothing was changed. Follow 'The secrets are lost' in docs/kubernetes.md, or install into another namespace."
}

# Prints the id of the cluster to which the initial voters belong, or nothing after the founding.
founding_cluster_id() {
  get_object "$core/configmaps/$RELEASE-founding" | jq --raw-output '.data["cluster.id"] // empty'
}

# With the authority of an older cluster, the initial voters would found a second quorum of that cluster.
check_founding_fits_authority() {
  local id
  id=$(founding_cluster_id)
  [ -z "$id" ] || [ "$id" = "$cluster_id" ] ||
    fail "The release $RELEASE is founding the new cluster $id, but its authority belongs to the cluster $cluster_id." \
      "Nothing was changed. To continue that older cluster, delete the ConfigMap $RELEASE-founding."
}

create_authority() {
  local id
  id=$(founding_cluster_id)
  rmdir authority
  conclave cert authority authority "--cluster-id=$id" >/dev/null
  store_secret authority
  echo "Created the authority of a new cluster. Keep a copy of the secret $RELEASE-authority."
}

create_initial_voters() {
  local id voters=""
  for id in $(seq "$CONTROLLERS"); do voters+=",$id@$(host_of controller "$id"):7300#$(conclave node random-id)"; done
  id=$(conclave node random-id)
  jq --null-input --arg name "$RELEASE-founding" --arg voters "${voters#,}" --arg id "$id" \
    '{metadata: {$name}, data: {"controller.voters": $voters, "cluster.id": $id}}' | create_object "$core/configmaps"
}

# The voters come first, so that an authority alone always stands for a cluster that has existed. The
# next job completes an interrupted founding: no node can format a volume without a certificate.
found_cluster_if_new() {
  local founding
  if has_secret authority || has_secret controller-tls || has_secret broker-tls; then return 0; fi
  founding=$(get_object "$core/configmaps/$RELEASE-founding" | jq '.data != null')
  [ "$founding" != false ] || return 0
  check_no_volume_was_used
  [ -n "$founding" ] || create_initial_voters
  create_authority
}
