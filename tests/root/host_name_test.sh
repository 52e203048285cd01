# A controller moves to another IP address and keeps its host name. The other controller finds it
# without a restart. The test has its own /etc/hosts, in a mount namespace.
[ "${1:-}" = --inside ] || exec unshare --mount bash "$0" --inside
. "$(dirname "$0")/common.sh"
trap 'kill $(jobs -p) 2>/dev/null || true; wait; cleanup' EXIT

touch "$dir/hosts"
mount --bind "$dir/hosts" /etc/hosts
cluster=$(conclave node random-id)

format() {  # format ID [OPTION...]
  conclave node format-directory --role controller --cluster-id="$cluster" --data-dir "$dir/$1" \
    --node-id "$@" >/dev/null
}

# Starts a controller, and sets `port` to the port on which it listens.
start() {  # start ID LISTENER [OPTION...]
  : >"$dir/out"
  conclave-controller --set node.id="$1" --set data.dir="$dir/$1" --set listener="$2" \
    --set http.listener="$host:0" "${@:3}" >>"$dir/out" 2>"$dir/$1.log" &
  eventually grep -q '^listening on ' "$dir/out" || fail "$(cat "$dir/$1.log")"
  port=$(sed -n 's/^listening on .*://p' "$dir/out")
}

format 1 --initial-voters "1@$host:1#$(conclave node random-id)"
start 1 "$host:0"
export CONCLAVE_BOOTSTRAP=$host:$port
echo "$(new_host) second.test" >"$dir/hosts"
format 2
start 2 second.test:0 --set controller.bootstrap="1@$CONCLAVE_BOOTSTRAP"
conclave quorum add-voter 2 >/dev/null
[[ $(conclave quorum status) == *"second.test:$port"* ]] || fail "the voter is not stored by its name"

kill $!
wait $!
echo "$(new_host) second.test" >"$dir/hosts"
start 2 "second.test:$port"
# The quorum needs both voters. By default, gRPC would keep the old address for 30 s.
conclave --timeout 20 cluster health --wait >"$dir/health" 2>&1 || fail "$(cat "$dir/health")"
