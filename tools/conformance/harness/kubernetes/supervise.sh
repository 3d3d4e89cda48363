#!/usr/bin/env bash
# Runs node.sh in namespaces and cgroups of its own:  supervise.sh STATE_DIRECTORY SECONDS
# When standard input closes, or after SECONDS, it kills the node and removes the cgroups and the state directory.
# Standard input closes however the caller ends, so a test that is killed leaves nothing behind.
set -euo pipefail
state=$1
lifetime_seconds=$2
controllers=(cpu cpuacct cpuset memory devices freezer blkio pids systemd)
cgroups=()
node=

clean_up() {
  set +e
  trap '' HUP INT TERM PIPE
  # unshare passes its death on to process 1 of the PID namespace, and the kernel then kills all other processes there.
  [ -z "$node" ] || { kill -KILL "$node" && wait "$node"; } 2>/dev/null
  # A cgroup can be removed only after its last process has exited.
  local deadline=$((SECONDS + 60)) status=0
  for cgroup in "${cgroups[@]}"; do
    while [ -d "$cgroup" ] && ((SECONDS < deadline)); do
      find "$cgroup" -depth -type d -exec rmdir {} + 2>/dev/null || sleep 0.2
    done
    [ ! -d "$cgroup" ] || { echo "failed to remove $cgroup" >&2 && status=1; }
  done
  rm -rf --one-file-system "$state"
  exit $status
}
trap clean_up EXIT

# The kubelet manages everything below its root cgroup, so its root is a new child of the caller's cgroup.
for controller in "${controllers[@]}"; do
  own=$(grep -E "^[0-9]+:(name=)?$controller:" /proc/self/cgroup | cut -d: -f3)
  cgroup=/sys/fs/cgroup/$controller${own%/}/milena-kubernetes-$$
  mkdir "$cgroup"
  cgroups+=("$cgroup")
  if [ "$controller" = cpuset ]; then
    for file in cpuset.cpus cpuset.mems; do cat "$cgroup/../$file" >"$cgroup/$file"; done
  fi
done

outer_namespaces=$(readlink /proc/self/ns/{net,mnt,pid,uts,ipc,cgroup})
(
  for cgroup in "${cgroups[@]}"; do echo "$BASHPID" >"$cgroup/cgroup.procs"; done
  OUTER_NAMESPACES=$outer_namespaces exec setpriv --pdeathsig KILL \
    unshare --net --mount --pid --uts --ipc --cgroup --fork --kill-child --mount-proc \
    bash "$(dirname "$0")/node.sh" "$state" "${controllers[@]}"
) </dev/null >"$state/node.log" 2>&1 &
node=$!
echo "$node" >"$state/pid"
read -r -t "$lifetime_seconds" || true
