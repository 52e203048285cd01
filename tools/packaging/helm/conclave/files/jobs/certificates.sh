# Functions that issue and renew the certificates in the directories of secrets.sh.

# Prints the file with the authorities that everybody trusts. It has two while one replaces the other.
trusted_file() {
  if [ -e authority/trusted.crt ]; then echo authority/trusted.crt; else echo authority/ca.crt; fi
}

describe_certificate() { conclave cert describe "$1" --output json | jq '.certificates[0]'; }

# Fails unless the nodes trust the authority, because its certificates would cut them off from each other.
open_authority() {
  local file
  [ -e authority/ca.key ] && [ -e authority/ca.crt ] ||
    fail "This cluster has existed before, but the secret $RELEASE-authority with ca.crt and ca.key is missing." \
      "Nothing was changed. Restore it, or create it from the directory of 'conclave cluster prepare':" \
      "kubectl create secret generic $RELEASE-authority --namespace $NAMESPACE --from-file=cluster/authority"
  for file in "$(trusted_file)" {controller,broker}-tls/*.ca.crt; do
    [[ $(<"$file") == *"$(<authority/ca.crt)"* ]] ||
      fail "The secret $RELEASE-authority has an authority that $file does not trust. Nothing was changed." \
        "Restore the right one, or follow 'Replace the authority' in docs/kubernetes.md."
  done
  issuer=$(describe_certificate authority/ca.crt | jq --raw-output .subject)
  cluster_id=$(describe_certificate authority/ca.crt | jq --raw-output .cluster_id)
  for file in controller-tls/*.tls.crt; do
    [ "$(describe_certificate "$file" | jq --raw-output .cluster_id)" = "$cluster_id" ] ||
      fail "The secret $RELEASE-authority has the authority of another cluster than $file. Nothing was changed." \
        "Create the new authority with 'conclave cert authority --replaces'."
  done
}

# ensure_certificate PREFIX HOSTS ARGUMENT...: runs `conclave cert` with the arguments, unless the file
# PREFIXtls.crt has the hosts and the present issuer, and lasts for another third of VALID_DAYS.
# A certificate keeps its former hosts, because pods of the old revision may still advertise them.
ensure_certificate() {
  local prefix=$1 present='{"hosts": []}' plan is_current hosts
  [ ! -e "${prefix}tls.crt" ] || present=$(describe_certificate "${prefix}tls.crt")
  plan=$(jq --raw-output --arg hosts "${2,,}" --arg issuer "$issuer" --argjson days "$VALID_DAYS" '
    (($hosts | split(",")) - .hosts - [""]) as $missing
    | (.issuer == $issuer and $missing == [] and .not_after_ms / 1000 - now > $days * 86400 / 3) as $is_current
    | "\($is_current) \(.hosts + $missing | unique | join(","))"' <<<"$present")
  read -r is_current hosts <<<"$plan"
  cp "$(trusted_file)" "${prefix}ca.crt"
  [ "$is_current" = false ] || return 0
  conclave cert "$3" issued "${@:4}" --authority authority --valid-for "${VALID_DAYS}d" ${hosts:+"--host=$hosts"} >/dev/null
  cp issued/tls.crt "${prefix}tls.crt"
  cp issued/tls.key "${prefix}tls.key"
  rm -r issued
  echo "Issued ${prefix}tls.crt for $VALID_DAYS days."
}

host_of() { echo "$RELEASE-$1-$2.$RELEASE-$1.$SERVICE_DOMAIN"; }  # host_of ROLE ID

# certified_ids ROLE: prints the ids of the nodes that have a certificate.
certified_ids() {
  local file
  for file in "$1-tls/$1"-*.tls.crt; do echo "${file//[^0-9]/}"; done
}

# store_node_certificates ROLE ID...
store_node_certificates() {
  local role=$1 id hosts
  for id in "${@:2}"; do
    hosts=$(host_of "$role" "$id")
    [ "$role" != broker ] || hosts+=",$RELEASE-broker.$SERVICE_DOMAIN,${EXTERNAL_HOST//\{id\}/$id}"
    ensure_certificate "$role-tls/$role-$id." "$hosts" node --role "$role" --node-id "$id"
  done
  store_secret "$role-tls"
}

store_admin_certificate() {
  ensure_certificate admin/ "" client --user admin --admin
  printf '%s = "%s"\n' bootstrap "$RELEASE-broker.$SERVICE_DOMAIN:7400" ca.file ca.crt cert.file tls.crt key.file tls.key \
    >admin/client.toml
  store_secret admin
}

store_console_certificate() {
  [ -n "$CONSOLE_HOSTS" ] || return 0
  ensure_certificate console-tls/ "$CONSOLE_HOSTS" server
  store_secret console-tls
}
