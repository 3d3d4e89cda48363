#!/usr/bin/env bash
# Process 1 of a Docker engine, for supervise.sh:  engine.sh STATE_DIRECTORY CGROUP_CONTROLLER...
set -euo pipefail
source "$(dirname "$0")/../namespaces/isolate.sh"
# The engine needs shared mounts. unshare has already made them private, so none propagates to the machine.
mount --make-rshared /
cd "$state"
export DOCKER_HOST=unix://$state/docker.sock
# By default, Docker 20.10 writes this key to /etc/docker.
echo "{\"deprecated-key-path\": \"$state/key.json\"}" >daemon.json
# Root in a CI container may lack CAP_SYS_RESOURCE, which a lower OOM score needs.
dockerd --config-file daemon.json --host "$DOCKER_HOST" --data-root "$state/data" \
  --oom-score-adjust "$(cat /proc/self/oom_score_adj)" >dockerd.log 2>&1 &
until docker version >/dev/null 2>&1; do sleep 0.5; done
touch started
wait
