# A full fetch response needs longer than --timeout to reach a consumer. The consumer gets all records
# nevertheless, and stays in its group. The test has its own network, in a namespace.
[ "${1:-}" = --inside ] || exec unshare --net bash "$0" --inside
# The queue below would drop the huge packets of a loopback device.
ip link set lo up mtu 1500 gso_max_segs 1
. "$(dirname "$0")/common.sh"

start_cluster --controllers 1 --brokers 1
conclave topic create t --partitions 16 >/dev/null
for partition in $(seq 0 15); do
  head -c 190000 /dev/urandom | base64 --wrap 1000 | conclave produce t --partition "$partition" >/dev/null
done
port=$(conclave broker list | awk '$1 == 1 { sub(/.*:/, "", $2); print $2 }')
tc qdisc add dev lo root handle 1: htb
tc class add dev lo parent 1: classid 1:1 htb rate 1mbit
tc qdisc add dev lo parent 1:1 bfifo limit 64k
tc filter add dev lo parent 1: protocol ip u32 match ip sport "$port" 0xffff flowid 1:1

conclave --timeout 25 consume t --group g --from-beginning --exit-at-end >"$dir/records" ||
  fail "the consumer has failed"
[ "$(wc -l <"$dir/records")" = "$(stored t)" ] ||
  fail "the consumer has not got each record once"
