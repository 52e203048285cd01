# Three brokers have two disks each, which fail in turn under load; see several_disks.py.
. "$(dirname "$0")/common.sh"

start_cluster --controllers 1 --data-dirs 2
conclave cluster stop --dir "$dir/cluster" >/dev/null
for data in "$dir"/cluster/broker-*/data{,-2}; do
  mv "$data" "$dir/moved"
  mount_new_volume "$data"
  cp -a "$dir/moved/." "$data"
  sync --file-system "$data"
  rm -r "$dir/moved"
done
start_cluster
timeout 300 /usr/bin/python3 -B "$(dirname "$0")/several_disks.py" "$dir/cluster" || fail "see above"
