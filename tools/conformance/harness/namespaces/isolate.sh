# The start of every script that supervise.sh runs, with the arguments  STATE_DIRECTORY CGROUP_CONTROLLER...
# It sets `state`, and hides the machine's cgroups, /run and kernel settings from the programs that follow.
state=$1

for namespace in $(readlink /proc/self/ns/{net,mnt,pid,uts,ipc,cgroup}); do
  if [[ $$ != 1 || ${OUTER_NAMESPACES:-$namespace} == *"$namespace"* ]]; then
    echo "$0 must be process 1 in the namespaces that supervise.sh creates" >&2
    exit 1
  fi
done

mount -t tmpfs tmpfs /sys/fs/cgroup
for controller in "${@:2}"; do
  mkdir "/sys/fs/cgroup/$controller"
  mount -t cgroup -o "${controller/systemd/none,name=systemd}" cgroup "/sys/fs/cgroup/$controller"
done
mount -t tmpfs tmpfs /run
# No namespace covers these settings.
for directory in /proc/sys/{kernel,vm}; do mount --bind -o ro "$directory" "$directory"; done
ip link set lo up
