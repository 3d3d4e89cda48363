#!/usr/bin/env bash
# Runs a script as process 1 in namespaces and cgroups of its own:  supervise.sh SCRIPT STATE_DIRECTORY SECONDS
# When standard input closes, or after SECONDS, it kills all processes there and removes the cgroups and the state directory.
# Standard input closes however the caller ends, so a test that is killed leaves nothing behind.
set -euo pipefail
script=$1
state=$2
lifetime_seconds=$3
controllers=(cpu cpuacct cpuset memory devices freezer blkio pids systemd)
cgroups=()
child=

clean_up() {
  set +e
  trap '' HUP INT TERM PIPE
  # unshare passes its death on to process 1 of the PID namespace, and the kernel then kills all other processes there.
  [ -z "$child" ] || { kill -KILL "$child" && wait "$child"; } 2>/dev/null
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

# A kubelet or a Docker engine manages everything below its root cgroup, so that is a new child of the caller's cgroup.
for controller in "${controllers[@]}"; do
  own=$(grep -E "^[0-9]+:(name=)?$controller:" /proc/self/cgroup | cut -d: -f3)
  cgroup=/sys/fs/cgroup/$controller${own%/}/milena-$$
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
    bash "$script" "$state" "${controllers[@]}"
) </dev/null >"$state/script.log" 2>&1 &
child=$!
echo "$child" >"$state/pid"
read -r -t "$lifetime_seconds" || true
