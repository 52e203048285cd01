# A console beyond loopback accepts logins only while all brokers refuse strangers. The test has its own
# network namespace, so no other machine can reach that console.
[ "${1:-}" = --inside ] || exec unshare --net bash "$0" --inside
ip link set lo up
. "$(dirname "$0")/common.sh"
trap 'kill $(jobs -p) 2>/dev/null || true; wait; cleanup' EXIT

start_cluster --secure --controllers 1 --brokers 2
security=$dir/cluster/security
conclave cert server "$dir/tls" --authority "$security/authority" --host "$host" >/dev/null
conclave --client-config "$security/client.toml" console --listen 0.0.0.0:0 --tls-dir "$dir/tls" >"$dir/out" &
eventually grep -qs https "$dir/out" || fail "the console has not started"

log_in() {  # Prints the HTTP status for a password of the user admin.
  /usr/bin/python3 -c '
import http.client, json, ssl, sys
address, authority, password = sys.argv[1:]
connection = http.client.HTTPSConnection(address, timeout=60, context=ssl.create_default_context(cafile=authority))
connection.request("POST", "/api/LogIn", json.dumps({"user": "admin", "password": password}), {"Content-Type": "application/json"})
print(connection.getresponse().status)' "$host:$(sed 's/.*://' "$dir/out")" "$dir/tls/ca.crt" "$1"
}

password=$(cat "$security/admin.password")
[ "$(log_in wrong)" = 401 ] || fail "a wrong password was not refused"
[ "$(log_in "$password")" = 200 ] || fail "the right password was refused"

sed -i '1i security.insecure = true' "$dir/cluster/broker-2/conclave.toml"
conclave cluster kill broker-2 --signal TERM --dir "$dir/cluster" >/dev/null
conclave cluster restart broker-2 --dir "$dir/cluster" >/dev/null
is_refused() { [ "$(log_in "$password")" = 403 ]; }
eventually is_refused || fail "a login was accepted although broker 2 serves strangers"
