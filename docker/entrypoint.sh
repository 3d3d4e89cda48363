#!/bin/sh
# Starts the service of this image, after the same preparation as in the Apache, Confluent and Bitnami images of Kafka
# (docs/operate/docker.md). Gateways and shims need no cluster id, because they request it from the quorum.
set -eu
apps=$(dirname "$0")/apps
milena="$apps/milena/main.js"

if [ "$MILENA_APP" = milena ]; then
  [ "${1:-server}" = server ] || exec node "$milena" "$@"
  [ $# -eq 0 ] || shift
fi

cluster_id=${CLUSTER_ID:-${KAFKA_KRAFT_CLUSTER_ID:-}}
unset KAFKA_KRAFT_CLUSTER_ID

# These defaults apply only to a node that is configured by environment variables alone, so that they never override a file.
if [ $# -eq 0 ]; then
  if [ -z "${KAFKA_LISTENERS:-}${KAFKA_CFG_LISTENERS:-}" ] && [ -n "${KAFKA_ADVERTISED_LISTENERS:-}" ]; then
    KAFKA_LISTENERS=$(printf '%s' "$KAFKA_ADVERTISED_LISTENERS" | sed 's|://[^,]*:|://0.0.0.0:|g')
    export KAFKA_LISTENERS
  fi
  case "${KAFKA_CFG_PROCESS_ROLES:-${KAFKA_PROCESS_ROLES:-}}" in
    *broker* | *controller*)
      status=0
      [ -n "$cluster_id" ] || node "$milena" storage info >/dev/null 2>&1 || status=$?
      # Exit code 3 means that the log directory is not formatted.
      if [ $status -eq 3 ]; then
        cluster_id=milena-default-cluster
        echo "CLUSTER_ID is not set; formatting with the default cluster id $cluster_id" >&2
      fi
      ;;
  esac
fi

if [ -n "$cluster_id" ]; then
  node "$milena" storage format --ignore-formatted --cluster-id "$cluster_id" "$@" >&2
fi
[ "$MILENA_APP" != milena ] || set -- server "$@"
exec node "$apps/$MILENA_APP/main.js" "$@"
