#!/bin/bash
# A real Kubernetes on one machine, from packages, without a hypervisor or a registry. Nothing in it has a route to the outside.
#
#   k8s.sh install              packages of Debian and conda-forge (root, once; needs micromamba)
#   k8s.sh up                   a new cluster: control plane, DNS, and machines m1, m2, ... with kubelet, containerd and kube-proxy
#   k8s.sh load IMAGE_TAR       give the images of a Docker or OCI archive to all machines. Do not tag them "latest": that means "pull"
#   k8s.sh kubectl ARG...       kubectl as the administrator
#   k8s.sh exec CMD...          run CMD (helm, nfs-ls, smbclient) where Services and their names are reached
#   k8s.sh stop N | start N     machine N loses its power, without a word to its peers | boots with the disks it had
#   k8s.sh down                 end all of it, and delete its data
#
# K8S_WORK is the work folder (required; not below /run, /var/lib or /var/log). Logs are in $K8S_WORK/cluster/*/log.
# K8S_MACHINES (default 3, at most 8); "start 4" adds one. Each has four local volumes of the default StorageClass, and stores each
# image twice. K8S_WAIT_S (default 300) bounds every wait.
# "start 9" adds a machine with a kernel of its own (User-Mode Linux; GUEST_MEM, default 2G). Only that one can mount NFS and SMB
# where this kernel cannot. It is slow, so it takes only pods that tolerate the taint "guest".
#
# Control plane 10.78.0.1, machine N 10.78.0.1N, its pods 10.79.N.0/24, Services 10.80.0.0/24. The control plane is in the network
# namespace LAB_NS (default nasgate-k8s).
# A machine has namespaces of its own for network, mounts, processes and cgroups. So its kubelet sees nothing else that it could manage,
# and the global sysctls are read-only there. Needs root, and cgroups v1 with a hierarchy for each controller.
set -euo pipefail
usage() { sed -n '2,/^set /s/^#//p' "$0"; exit 2; }
[ $# -gt 0 ] || usage
K8S_WORK=$(realpath -m "${K8S_WORK:?name a work folder}")
NS=${LAB_NS:-nasgate-k8s}
SELF=$(realpath "$0")
DIR=$K8S_WORK/cluster
HUB=10.78.0.1
GUEST=9
CONTROLLERS=(cpu cpuacct cpuset memory devices freezer blkio pids name=systemd)
export K8S_WORK KUBECONFIG=$DIR/pki/admin.conf KUBECACHEDIR=$DIR/cache
export PATH=$K8S_WORK/tools/bin:$K8S_WORK/iptables:/usr/local/sbin:/usr/sbin:/sbin:$PATH

fail() { echo "k8s.sh: $*" >&2; exit 1; }
# await WHAT CMD...
await() {
  local end=$((SECONDS + ${K8S_WAIT_S:-300}))
  until "${@:2}" >/dev/null 2>&1; do
    ((SECONDS < end)) || fail "no $1 in time; see $DIR/*/log"
    sleep 1
  done
}
# The first process of a host (control, m1, ...). A recorded number counts only while it is still that process.
init_of() {
  local pid
  pid=$(cat "$DIR/$1/pid" 2>/dev/null) && grep -qzxF "$DIR/$1" "/proc/$pid/cmdline" 2>/dev/null && pgrep -P "$pid"
}
gone() { ! init_of "$1" >/dev/null; }
need_cluster() { init_of control >/dev/null || fail "no cluster is up"; }
inside() {
  need_cluster
  nsenter "--net=/run/netns/$NS" unshare --mount sh -c 'mount --bind "$0" /etc/resolv.conf && exec "$@"' "$DIR/resolv.conf" "$@"
}
hub() { ip -n "$NS" "$@"; }
uml_release() { ls /usr/lib/uml/modules | tail -1; }
daemon() { "$@" >>"/var/log/$1.log" 2>&1 & }

install_packages() {
  apt-get -o DPkg::Lock::Timeout=600 update -q
  DEBIAN_FRONTEND=noninteractive apt-get -o DPkg::Lock::Timeout=600 install -y -q --no-install-recommends --no-upgrade \
    containerd runc containernetworking-plugins iptables conntrack iproute2 procps openssl catatonit user-mode-linux kmod e2fsprogs
  mkdir -p /lib/modules && ln -sfn "/usr/lib/uml/modules/$(uml_release)" "/lib/modules/$(uml_release)" && depmod "$(uml_release)"
  [ -x "$K8S_WORK/tools/bin/kubelet" ] || micromamba create -y -q -p "$K8S_WORK/tools" --override-channels -c conda-forge \
    kubernetes-server=1.34 kubernetes-node=1.34 kubernetes-client=1.34 kubernetes-helm etcd coredns
  # The kernel of the guest has no NAT for nftables.
  mkdir -p "$K8S_WORK/iptables"
  for name in ip{,6}tables{,-save,-restore}; do ln -sfn /usr/sbin/xtables-legacy-multi "$K8S_WORK/iptables/$name"; done
}

# identity NAME SUBJECT: a key, a certificate and a kubeconfig.
identity() {
  local file=$DIR/pki/$1
  openssl req -x509 -CA "$DIR/pki/ca.crt" -CAkey "$DIR/pki/ca.key" -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 365 \
    -subj "$2" -addext basicConstraints=CA:FALSE -addext "subjectAltName=IP:$HUB,IP:10.80.0.1,DNS:kubernetes.default.svc" \
    -keyout "$file.key" -out "$file.crt" 2>/dev/null
  cat >"$file.conf" <<CONF
clusters: [{name: lab, cluster: {server: "https://$HUB:6443", certificate-authority: ca.crt}}]
users: [{name: lab, user: {client-certificate: $1.crt, client-key: $1.key}}]
contexts: [{name: lab, context: {cluster: lab, user: lab}}]
current-context: lab
CONF
}

configure() {
  mkdir -p "$DIR"/{pki,images,pause/root}
  chmod 700 "$DIR"
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 365 -subj /CN=lab \
    -keyout "$DIR/pki/ca.key" -out "$DIR/pki/ca.crt" 2>/dev/null
  identity admin /O=system:masters/CN=admin
  identity server /CN=kube-apiserver
  printf 'nameserver %s\nsearch svc.cluster.local cluster.local\noptions ndots:3\n' "$HUB" >"$DIR/resolv.conf"
  cat >"$DIR/Corefile" <<CONF
. {
  bind $HUB
  kubernetes cluster.local in-addr.arpa {
    kubeconfig $KUBECONFIG
    ttl 30
  }
}
CONF
  cat >"$DIR/containerd.toml" <<CONF
version = 2
disabled_plugins = ["io.containerd.internal.v1.opt"]
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "localhost/pause:lab"
  restrict_oom_score_adj = true
  disable_apparmor = true
  cni = {bin_dir = "/usr/lib/cni", conf_dir = "/run/cni"}
CONF
  cat >"$DIR/kubelet.yaml" <<CONF
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: {x509: {clientCAFile: $DIR/pki/ca.crt}}
clusterDNS: [$HUB]
clusterDomain: cluster.local
resolvConf: ""
volumePluginDir: /var/lib/kubelet/volume-plugins
protectKernelDefaults: true
oomScoreAdj: 0
failCgroupV1: false
failSwapOn: false
# Disk and memory are shared with everything else, and a deleted image could not be pulled again.
evictionHard: {memory.available: "0%", nodefs.available: "0%", imagefs.available: "0%"}
imageGCHighThresholdPercent: 100
CONF
  # The image that holds the namespaces of a pod.
  cp /usr/bin/catatonit "$DIR/pause/root/pause"
  (
    cd "$DIR/pause"
    tar -C root -cf layer.tar pause
    printf '{"os":"linux","architecture":"%s","config":{"Entrypoint":["/pause","-P"]},"rootfs":{"type":"layers","diff_ids":["%s"]}}' \
      "$(dpkg --print-architecture)" "sha256:$(sha256sum <layer.tar | cut -c1-64)" >config.json
    echo '[{"Config":"config.json","RepoTags":["localhost/pause:lab"],"Layers":["layer.tar"]}]' >manifest.json
    tar -cf "$DIR/images/0-pause.tar" manifest.json config.json layer.tar
  )
}

# launch HOST COMMAND...: COMMAND ends in "unshare", which gets the namespaces. The cgroups are below those of the caller.
launch() {
  local host=$DIR/$1 group
  mkdir -p "$host"/{lib,log}
  (
    while read -r group; do
      mkdir -p "$group/$1"
      if [ -e "$group/cpuset.cpus" ]; then
        for file in cpuset.{cpus,mems}; do cat "$group/../$file" >"$group/$file"; cat "$group/$file" >"$group/$1/$file"; done
      fi
      echo "$BASHPID" >"$group/$1/cgroup.procs"
    done <"$DIR/cgroups"
    echo "$BASHPID" >"$host/pid"
    exec setsid "${@:2}" --mount --pid --ipc --uts --cgroup --fork --kill-child --mount-proc "$SELF" boot "$host"
  ) </dev/null >>"$host/log/boot.log" 2>&1 &
  disown
  K8S_WAIT_S=30 await "start of $1" init_of "$1"
}

# routes N: to the pods of all other machines.
routes() { for other in {1..9}; do [ "$other" = "$1" ] || echo "route add 10.79.$other.0/24 via 10.78.0.1$other"; done; }

proxy() {
  daemon kube-proxy --kubeconfig "$KUBECONFIG" --proxy-mode iptables --conntrack-max-per-core 0 --oom-score-adj 0 "$@"
}

# The first process of a host. When it ends, the kernel ends all others.
boot() {
  local host=$1 name=${1##*/}
  [ $$ = 1 ] || fail "boot is not a command"
  hostname "$name"
  mount -t tmpfs -o mode=755 tmpfs /run
  mount --bind "$host/log" /var/log
  mount --bind "$DIR/resolv.conf" /etc/resolv.conf
  ip link set lo up
  echo 1 >/proc/sys/net/ipv4/ip_forward
  if [ "$name" = "m$GUEST" ]; then
    mount -t sysfs sysfs /sys
    mount -t cgroup2 cgroup2 /sys/fs/cgroup
    mount /dev/ubda /var/lib
    # A kubelet does not start without a clock speed.
    { cat /proc/cpuinfo; echo "cpu MHz : 1000.0"; } >/run/cpuinfo && mount --bind /run/cpuinfo /proc/cpuinfo
  else
    mount --bind "$host/lib" /var/lib
    mount -t sysfs sysfs /sys 2>/dev/null || true
    mount -o remount,bind,ro /sys
    mount -t tmpfs tmpfs /sys/fs/cgroup
    for one in "${CONTROLLERS[@]}"; do mount --mkdir -t cgroup -o "$one" cgroup "/sys/fs/cgroup/${one#name=}"; done
  fi
  mount --bind /proc/sys/net /proc/sys/net
  mount --rbind -o ro /proc/sys /proc/sys
  # A kubelet insists on these values. It is shown files that have them.
  for wish in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \
    kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
    file=$(mktemp -p /run) && echo "${wish#*=}" >"$file" && mount --bind "$file" "/proc/sys/${wish%=*}"
  done
  mount --make-rshared /
  if [ "$name" = control ]; then run_control; else run_machine "${name#m}"; fi
}

run_control() {
  local pki=$DIR/pki
  echo 0 >/proc/sys/net/bridge/bridge-nf-call-iptables || true
  daemon etcd --data-dir /var/lib/etcd --unsafe-no-fsync
  # The watch cache needs a newer etcd than the packaged one.
  daemon kube-apiserver --etcd-servers http://127.0.0.1:2379 --watch-cache=false --bind-address "$HUB" --advertise-address "$HUB" \
    --tls-cert-file "$pki/server.crt" --tls-private-key-file "$pki/server.key" --client-ca-file "$pki/ca.crt" \
    --service-account-issuer https://kubernetes.default.svc --service-account-key-file "$pki/server.crt" \
    --service-account-signing-key-file "$pki/server.key" --service-cluster-ip-range 10.80.0.0/24 \
    --kubelet-client-certificate "$pki/admin.crt" --kubelet-client-key "$pki/admin.key" --kubelet-preferred-address-types InternalIP \
    --authorization-mode Node,RBAC --enable-admission-plugins NodeRestriction --allow-privileged
  await "API server" kubectl get --raw /readyz
  daemon kube-controller-manager --kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0 --root-ca-file "$pki/ca.crt" \
    --service-account-private-key-file "$pki/server.key" --flex-volume-plugin-dir /var/lib/volume-plugins
  daemon kube-scheduler --kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0
  daemon coredns -conf "$DIR/Corefile"
  proxy --bind-address "$HUB"
  wait
}

run_machine() {
  local image mark taints=
  [ "$1" != "$GUEST" ] || taints=guest:NoSchedule
  await "network" ip link set eth0 up
  ip addr add "10.78.0.1$1/24" dev eth0
  { routes "$1"; echo "route add 10.80.0.0/24 dev eth0"; } | ip -batch -
  mkdir -p /run/cni /var/lib/disks/{1..4}
  cat >/run/cni/lab.conflist <<CONF
{"cniVersion": "1.0.0", "name": "lab",
 "plugins": [{"type": "ptp", "ipam": {"type": "host-local", "subnet": "10.79.$1.0/24", "routes": [{"dst": "0.0.0.0/0"}]}}]}
CONF
  daemon containerd --config "$DIR/containerd.toml"
  await containerd test -S /run/containerd/containerd.sock
  daemon kubelet --config "$DIR/kubelet.yaml" --kubeconfig "$DIR/pki/m$1.conf" --node-ip "10.78.0.1$1" \
    ${taints:+--register-with-taints "$taints"}
  proxy --cluster-cidr 10.79.0.0/16
  while sleep 1; do
    for image in "$DIR"/images/*.tar; do
      mark=$DIR/m$1/${image##*/}.loaded
      if [ -e "$mark" ] || ! ctr --namespace k8s.io images import "$image"; then continue; fi
      # Only the guest has a page cache that "stop" can lose.
      [ "$1" != "$GUEST" ] || sync
      touch "$mark"
    done
  done
}

# The first process of the guest's host: the kernel, which runs "boot" once more.
run_guest() {
  local host=$1
  [ -e "$host/disk" ] || mkfs.ext4 -q "$host/disk" 8G
  cat >"$host/init" <<INIT
#!/bin/bash
export PATH=/usr/sbin:/usr/bin:/sbin:/bin HOME=/root K8S_WORK='$K8S_WORK' K8S_GUEST=1 TMPDIR=/run K8S_WAIT_S=900
mount -t proc proc /proc; mount --mkdir -t devpts devpts /dev/pts; mount --mkdir -t tmpfs tmpfs /dev/shm
ln -s /proc/self/fd /dev/fd
modprobe -a overlay veth nf_conntrack nfsv3 cifs
exec '$SELF' boot '$host'
INIT
  chmod +x "$host/init"
  exec "${SELF%/*}/../../Lab/run-uml.sh" linux.uml "mem=${GUEST_MEM:-2G}" root=/dev/root rootfstype=hostfs rootflags=/ rw \
    "init=$host/init" "ubda=$host/disk" "uml_dir=$host" "eth0=tuntap,m$GUEST" con=null con0=fd:0,fd:1 quiet
}

start() {
  [[ $1 == [1-9] ]] || usage
  need_cluster
  gone "m$1" || fail "m$1 runs"
  identity "m$1" "/O=system:nodes/CN=system:node:m$1"
  if [ "$1" = "$GUEST" ]; then
    hub tuntap add "m$1" mode tap
    launch "m$1" nsenter "--net=/run/netns/$NS" unshare
  else
    launch "m$1" unshare --net
    hub link add "m$1" type veth peer name eth0 address "02:00:00:00:00:0$1" netns "$(init_of "m$1")"
  fi
  hub link set "m$1" master br0 up
}

volumes() {
  cat <<YAML
---
{apiVersion: storage.k8s.io/v1, kind: StorageClass, provisioner: kubernetes.io/no-provisioner, volumeBindingMode: WaitForFirstConsumer,
 metadata: {name: local, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}}
YAML
  for disk in {1..4}; do cat <<YAML; done
---
{apiVersion: v1, kind: PersistentVolume, metadata: {name: m$1-$disk}, spec: {storageClassName: local, capacity: {storage: 100Gi},
 accessModes: [ReadWriteOnce], local: {path: /var/lib/disks/$disk},
 nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [m$1]}]}]}}}}
YAML
}

ready() {
  volumes "$1" | inside kubectl apply --validate=false -f - >/dev/null
  for image in "$DIR"/images/*.tar; do await "images on m$1" test -e "$DIR/m$1/${image##*/}.loaded"; done
  await "ready machine m$1" inside kubectl wait --for condition=Ready "node/m$1"
}

stop() {
  local pid
  hub link set "$1" down 2>/dev/null || true
  if pid=$(init_of "$1"); then kill -KILL "$pid"; fi
  await "end of $1" gone "$1"
  hub link del "$1" 2>/dev/null || true
}

up() {
  local machines
  [ -x "$K8S_WORK/tools/bin/kubelet" ] || fail "run install first"
  [ ! -e "$DIR" ] || fail "there is a cluster in $DIR; run down first"
  [ -d /sys/fs/cgroup/memory ] || fail "this machine has no cgroups v1"
  [[ ${K8S_MACHINES:-3} == [1-8] ]] || usage
  mapfile -t machines < <(seq "${K8S_MACHINES:-3}")
  configure
  for one in "${CONTROLLERS[@]}"; do
    echo "/sys/fs/cgroup/${one#name=}$(sed -n "s/^[0-9]*:$one://p" /proc/self/cgroup)/$NS"
  done >"$DIR/cgroups"
  [ -e "/run/netns/$NS" ] || ip netns add "$NS"
  { echo "link add br0 address 02:00:00:00:00:ff up type bridge"; echo "addr add $HUB/24 dev br0"; routes 0
    echo "route add 10.80.0.0/24 dev br0"; } | hub -batch -
  launch control nsenter "--net=/run/netns/$NS" unshare
  await "API server" inside kubectl get --raw /readyz
  for machine in "${machines[@]}"; do start "$machine"; done
  for machine in "${machines[@]}"; do ready "$machine"; done
  await "service account" inside kubectl get serviceaccount default
  inside kubectl get nodes
}

load() {
  local name host
  name=$(date +%s%N).tar
  need_cluster
  tar -tf "$1" manifest.json >/dev/null 2>&1 || tar -tf "$1" index.json >/dev/null 2>&1 || fail "$1 is no archive of images"
  cp "$1" "$DIR/images/new" && mv "$DIR/images/new" "$DIR/images/$name"
  for host in "$DIR"/m[1-9]; do
    gone "${host##*/}" || await "import on ${host##*/}" test -e "$host/$name.loaded"
  done
}

down() {
  local group host
  [ -d "$DIR" ] || return 0
  for host in "$DIR"/m[1-9] "$DIR/control"; do stop "${host##*/}"; done
  [ ! -e "/run/netns/$NS" ] || ip netns del "$NS"
  [ ! -e "$DIR/cgroups" ] || while read -r group; do
    [ ! -d "$group" ] || await "removal of $group" find "$group" -depth -type d -delete
  done <"$DIR/cgroups"
  rm -rf --one-file-system "$DIR"
}

case $1 in
install) install_packages ;;
up) up ;;
load) load "${2:?name an archive}" ;;
kubectl) inside "$@" ;;
exec) inside "${@:2}" ;;
start) start "${2:-}"; ready "$2" ;;
stop) [[ ${2:-} == [1-9] ]] || usage; stop "m$2" ;;
down) down ;;
boot) if [ "${2##*/}" = "m$GUEST" ] && [ -z "${K8S_GUEST:-}" ]; then run_guest "$2"; else boot "$2"; fi ;;
*) usage ;;
esac
