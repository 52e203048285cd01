# One record needs longer to reach the follower than a peer may be silent. The follower copies it
# nevertheless. The test has its own network, in a namespace.
[ "${1:-}" = --inside ] || exec unshare --net bash "$0" --inside
# The queue below would drop the huge packets of a loopback device.
ip link set lo up mtu 1500 gso_max_segs 1
. "$(dirname "$0")/common.sh"

start_cluster --controllers 1 --brokers 2
conclave topic create t --partitions 1 --replicas 2 --config min.insync.replicas=2 >/dev/null
conclave topic reassign t --partition 0 --to 1,2 >/dev/null 2>&1
conclave topic elect-leader t --preferred >/dev/null
port=$(conclave broker list | awk '$1 == 1 { sub(/.*:/, "", $2); print $2 }')
tc qdisc add dev lo root handle 1: htb
tc class add dev lo parent 1: classid 1:1 htb rate 1mbit
tc qdisc add dev lo parent 1:1 bfifo limit 64k
tc filter add dev lo parent 1: protocol ip u32 match ip sport "$port" 0xffff flowid 1:1

head -c 675000 /dev/urandom | base64 --wrap 0 | conclave --timeout 60 produce t ||
  fail "the record was not replicated"
[ "$(conclave topic describe t --output json | /usr/bin/python3 -c '
import json, sys
print(json.load(sys.stdin)["topics"][0]["partitions"][0]["leader"])')" = 1 ] || fail "the leader has changed"
