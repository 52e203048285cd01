# Mounts the file systems of the root directory $1, and runs its systemd. machine.py starts this script
# as the first process of new namespaces.
set -eu

mount_devices() {
  mount -t tmpfs -o mode=755 dev dev
  for name in null zero full random urandom tty; do
    touch "dev/$name"
    mount --bind "/dev/$name" "dev/$name"
  done
  mount --mkdir -t devpts -o newinstance,ptmxmode=666,gid=5 pts dev/pts
  ln -s pts/ptmx dev/ptmx
  touch dev/console
}

# Mounts the same hierarchies as the host has.
mount_cgroups() {
  if [ -e /sys/fs/cgroup/cgroup.controllers ]; then
    mount -t cgroup2 cgroup2 sys/fs/cgroup
    return
  fi
  mount -t tmpfs -o mode=755 cgroup sys/fs/cgroup
  for kind in $(cut -d : -f 2 /proc/self/cgroup); do
    mount --mkdir -t cgroup -o "${kind/name=/none,name=}" cgroup "sys/fs/cgroup/${kind#name=}"
  done
  mount --mkdir -t cgroup2 cgroup2 sys/fs/cgroup/unified
}

mount --rbind "$1" "$1"
cd "$1"
echo machine >etc/hostname
echo 127.0.0.1 localhost machine >etc/hosts
echo nameserver 10.50.0.1 >etc/resolv.conf
mount -t proc proc proc
mount -t sysfs sys sys
mount_devices
mount_cgroups
# The machine has an address and a default route, but no way out.
ip link add machine type bridge
ip address add 10.50.0.1/24 dev machine
ip link set machine up
ip route add default dev machine
pivot_root . mnt
cd /
umount --lazy /mnt
mount --make-rshared /
exec env -i container=lxc /lib/systemd/systemd
