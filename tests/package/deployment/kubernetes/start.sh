# Starts a Kubernetes with one node, in a machine of machine.py.
set -euo pipefail
[ "$(hostname)" = machine ] && [ -d /inputs ] || { echo "run this script only through tests/package/chart_test" >&2; exit 1; }

here=$(dirname "$(realpath "$0")")
address=10.50.0.1
state=/var/lib/kubernetes
login=--kubeconfig=$HOME/.kube/config

start_service() {
  systemd-run --quiet --unit "test-$1" --same-dir --setenv "PATH=$PATH" --property Delegate=yes \
    --property Restart=always --property RestartSec=3 "$@"
}

create_credentials() {
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key -out crt -subj /CN=kubernetes \
    -addext subjectAltName=IP:$address,IP:10.96.0.1
  openssl rand -hex 16 >token
  echo "$(<token),admin,1,system:masters" >tokens
  kubectl config set-cluster test --server "https://$address:6443" --certificate-authority $state/crt
  kubectl config set-credentials test --token "$(<token)"
  kubectl config set-context test --cluster test --user test
  kubectl config use-context test
}

start_control_plane() {
  start_service etcd --data-dir etcd --unsafe-no-fsync
  start_service kube-apiserver --etcd-servers http://127.0.0.1:2379 --advertise-address $address \
    --service-cluster-ip-range 10.96.0.0/24 --tls-cert-file crt --tls-private-key-file key --token-auth-file tokens \
    --authorization-mode RBAC --service-account-key-file crt --service-account-signing-key-file key \
    --service-account-issuer https://kubernetes --kubelet-preferred-address-types InternalIP
  timeout 600 sh -c 'until kubectl get --raw /readyz; do sleep 3; done'
  start_service kube-controller-manager "$login" --leader-elect=false --root-ca-file crt \
    --service-account-private-key-file key --node-monitor-grace-period 10m
  start_service kube-scheduler "$login" --leader-elect=false
}

start_node() {
  install -D "$here/containerd.toml" /etc/containerd/config.toml
  install -D "$here/network.json" /etc/cni/net.d/10-pods.conflist
  systemctl restart containerd
  bash "$here/import_program.sh" localhost/pause:1 catatonit -P
  start_service kubelet "$login" --config "$here/kubelet.yaml" --node-ip $address \
    --node-labels topology.kubernetes.io/zone=zone-a
  # Zero leaves those settings of the kernel alone that only the host may change.
  start_service kube-proxy "$login" --proxy-mode nftables --conntrack-max-per-core 0 \
    --conntrack-tcp-timeout-established 0 --conntrack-tcp-timeout-close-wait 0
  touch hosts
  start_service dnsmasq --keep-in-foreground --no-resolv --no-hosts --addn-hosts $state/hosts --local=/#/ \
    --listen-address $address --bind-interfaces
  start_service python3 "$here/names.py"
}

# A volume is used only once. Like a new disk, it has the directory lost+found.
print_volumes() {
  for number in $(seq 60); do
    mkdir -p "/volumes/volume-$number/lost+found"
    sed "s/NAME/volume-$number/" "$here/volume.yaml"
  done
}

mkdir $state
cd $state
create_credentials
start_control_plane
start_node
# The balancer does not fill a disk that is nearly full, which that of the host may be.
mount --mkdir -t tmpfs -o size=8G volumes /volumes
print_volumes | kubectl create -f -
kubectl wait node/machine --for create --timeout 5m
kubectl wait node/machine --for condition=Ready --timeout 5m
