# The file system of a leader fails and becomes read-only, as ext4 does after an error. The other two
# replicas are healthy, so no record fails.
. "$(dirname "$0")/common.sh"

start_cluster
conclave topic create t --partitions 3 >/dev/null
conclave cluster kill --dir "$dir/cluster" --signal TERM broker-1 >/dev/null
data=$dir/cluster/broker-1/data
mount_new_volume "$dir/disk"
cp -a "$data/." "$dir/disk"
rm -r "$data"
ln -s "$dir/disk" "$data"
conclave cluster restart --dir "$dir/cluster" broker-1 >/dev/null
leads() { conclave topic elect-leader t --preferred >/dev/null 2>&1; }
eventually leads || fail "broker 1 does not lead again"

count=5000000
early=0
fail_disk() { mount -o remount,abort "$dir/disk" 2>/dev/null || true; }
if [ "${1:-}" = --idle ]; then
  # The journal has all these records, so no sync is due when the disk fails.
  for early in $(seq 1 12); do
    echo "$early" | conclave produce t --partition $((early % 3)) >/dev/null
  done
  fail_disk
fi
seq $((early + 1)) "$count" | conclave produce t >"$dir/produced" 2>&1 &
producing=$!
some_stored() { [ "$(stored t)" -gt 100000 ]; }
if [ "$early" = 0 ]; then
  eventually some_stored || fail "nothing is stored"
  fail_disk
fi
wait "$producing" || fail "produce failed: $(cat "$dir/produced")"
[ "$(stored t)" = "$count" ] || fail "$(stored t) records are stored, not $count"
