#!/bin/sh
# Starts the service of this image (docs/operate/docker.md). The CLI image runs a command, or else a node of any roles
# after the same preparation as in the Apache, Confluent and Bitnami images of Kafka.
set -eu
bin=$(dirname "$0")/bin
default_config=/etc/milena/server.properties

config='' previous=''
for argument; do
  case $argument in --config=*) config=${argument#--config=} ;; esac
  [ "$previous" != --config ] || config=$argument
  previous=$argument
done
uses_default_config=false
if [ -z "$config" ] && [ -e $default_config ]; then
  config=$default_config uses_default_config=true
fi

# Prints the configuration file without the byte order mark and the carriage returns that an editor may have added.
config_lines() {
  LC_ALL=C sed "1s/^$(printf '\357\273\277')//" "${config:-/dev/null}" 2>/dev/null | LC_ALL=C tr '\r' '\n'
}

# A variable overrides the file, so the volume is the default only if the file names no log directory.
case $MILENA_APP in
  admin-gateway | zookeeper-shim | schema-registry) ;;
  *)
    if [ -z "${KAFKA_LOG_DIRS:-}${KAFKA_LOG_DIR:-}${KAFKA_CFG_LOG_DIRS:-}${KAFKA_CFG_LOG_DIR:-}" ] &&
      ! config_lines | grep -Eq '^[[:space:]]*log\.dirs?[[:space:]=:]'; then
      export KAFKA_LOG_DIRS=/var/lib/milena
    fi
    ;;
esac

case $MILENA_APP in
  cli | milena)
    is_cli=true
    [ "${1:-server}" = server ] || exec "$bin/milena" "$@"
    [ $# -eq 0 ] || shift
    ;;
  *) is_cli=false ;;
esac
if $uses_default_config; then set -- --config "$config" "$@"; fi

# The defaults below apply only to a node that is configured by variables alone, so that they never override a file.
if [ $# -eq 0 ] && [ -z "${KAFKA_LISTENERS:-}${KAFKA_CFG_LISTENERS:-}" ] && [ -n "${KAFKA_ADVERTISED_LISTENERS:-}" ]; then
  KAFKA_LISTENERS=$(printf '%s' "$KAFKA_ADVERTISED_LISTENERS" | sed 's|://[^,]*:|://0.0.0.0:|g')
  export KAFKA_LISTENERS
fi

cluster_id=${CLUSTER_ID:-${KAFKA_KRAFT_CLUSTER_ID:-}}
unset KAFKA_KRAFT_CLUSTER_ID

if ! $is_cli; then
  # Ignoring the id would let the node join a cluster other than the one that the operator named.
  if [ -n "$cluster_id" ]; then
    echo "$MILENA_APP: only the image milena-cli formats by CLUSTER_ID; remove it, and set KAFKA_STORAGE_AUTO_FORMAT=true" \
      "on a broker or controller, or format the volume with milena-cli" >&2
    exit 2
  fi
  exec "$bin/milena-$MILENA_APP" "$@"
fi

# A node with storage.auto.format gets its cluster id from the quorum.
auto_format=$(printf '%s' "${KAFKA_CFG_STORAGE_AUTO_FORMAT:-${KAFKA_STORAGE_AUTO_FORMAT:-false}}" | tr '[:upper:]' '[:lower:]')
if [ $# -eq 0 ] && [ -z "$cluster_id" ] && [ "$auto_format" = false ]; then
  case "${KAFKA_CFG_PROCESS_ROLES:-${KAFKA_PROCESS_ROLES:-}}" in
    *broker* | *controller*)
      status=0
      "$bin/milena" storage info >/dev/null 2>&1 || status=$?
      # Exit code 3 means that the log directory is not formatted.
      if [ $status -eq 3 ]; then
        cluster_id=milena-default-cluster
        echo "CLUSTER_ID is not set; formatting with the default cluster id $cluster_id" >&2
      fi
      ;;
  esac
fi

if [ -n "$cluster_id" ]; then
  "$bin/milena" storage format --ignore-formatted --cluster-id "$cluster_id" "$@" >&2
fi
exec "$bin/milena" server "$@"
