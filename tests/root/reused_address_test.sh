# The name of broker 2 leads to broker 1 for a while, as if a pod had taken over its address. Nodes
# and both clients say so, and follow the corrected name. The name server never answers. The test
# has its own network and its own /etc/hosts, in namespaces.
[ "${1:-}" = --inside ] || exec unshare --net --mount bash "$0" --inside
ip link set lo up
. "$(dirname "$0")/common.sh"
trap 'kill -9 $(jobs -p) 2>/dev/null || true; wait 2>/dev/null; cleanup' EXIT

package=$(TEST_TMPDIR=$dir TEST_SRCDIR=$(realpath "$(dirname "$0")/../..") TEST_WORKSPACE=. \
  PYTHONPATH=$(dirname "$0")/../../client/python/tests /usr/bin/python3 -B -c '
import installed_package
print(installed_package.PACKAGE)')

name_broker_2() { printf '127.0.1.1 b1.test\n%s b2.test\n' "$1" >"$dir/hosts"; }
name_broker_2 127.0.1.1
echo "nameserver 127.0.0.1" >"$dir/resolv.conf"
mount --bind "$dir/hosts" /etc/hosts
mount --bind "$dir/resolv.conf" /etc/resolv.conf
conclave --bootstrap typo.test:1 --timeout 1 broker list 2>&1 | grep -q "the name typo.test" ||
  fail "the error does not blame the name"
/usr/bin/python3 -c '
import signal, socket
server = socket.socket(type=socket.SOCK_DGRAM)
server.bind(("127.0.0.1", 53))
signal.pause()' &

start_cluster --controllers 1 --brokers 2
conclave topic create t --partitions 1 --replicas 1 >/dev/null
conclave topic reassign t --partition 0 --to 2 >/dev/null 2>&1
has_moved() { conclave topic describe t | grep -Eq '^0 +2 +[0-9]+ +2 '; }
eventually has_moved || fail "the partition has not moved to broker 2"
for id in 1 2; do
  conclave cluster kill --dir "$dir/cluster" --signal TERM "broker-$id" >/dev/null
  conclave-broker --config "$dir/cluster/broker-$id/conclave.toml" --set security.insecure=true \
    --set listener="127.0.1.$id:7400" --set advertised.listener="b$id.test:7400" >"$dir/$id.log" 2>&1 &
  eventually grep -qs "this broker is active" "$dir/$id.log" || fail "$(cat "$dir/$id.log")"
done
export CONCLAVE_BOOTSTRAP=b1.test:7400

conclave --timeout 60 consume t --from-beginning >"$dir/read" 2>"$dir/consumer" &
echo c++ | conclave --timeout 60 produce t >"$dir/producer" 2>&1 &
PYTHONPATH=$package /usr/bin/python3 -c '
import sys, conclave
with conclave.Producer("b1.test:7400", delivery_timeout=2) as producer:
    while True:
        try:
            producer.send("t", b"python").result()
            break
        except conclave.ConclaveError as error:
            print(error, file=sys.stderr)' 2>"$dir/python" &
conclave cluster health --output json >"$dir/health" || true
for output in health consumer producer python; do
  eventually grep -qs "broker 1 answers there.*the name b2.test" "$dir/$output" ||
    fail "$output: $(cat "$dir/$output")"
done

name_broker_2 127.0.1.2
for value in c++ python; do
  eventually grep -qxF "$value" "$dir/read" || fail "the record '$value' has not arrived"
done
conclave topic reassign t --partition 0 --to 2,1 >/dev/null 2>&1
conclave cluster health --wait >"$dir/health" || fail "$(cat "$dir/health")"
