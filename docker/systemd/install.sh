#!/bin/sh
# Installs and starts the services of one host. `milena cluster init` copies this script into the directory of each
# host, beside one directory for each service. docs/operate/production-deployment.md describes its use.
set -eu
umask 022

usage() {
  cat <<'END'
usage: install.sh [options] [milena-*.tar.gz ...]

Unpacks the release archives that this host needs, installs the configuration, certificate and unit of each service,
formats new log directories, and starts the services. It never restarts a service, and can be run again.

  --new-cluster   format an initial controller; use it only for the first start of the cluster
  --replace-disk  format the empty log directories that replace lost ones
  --overwrite     replace installed configuration files and certificates that differ
  --prefix DIR    install below DIR for the current user, without systemd
END
}

fail() {
  echo "install.sh: $1" >&2
  exit "${2:-1}"
}

# Unpacks the archive of service $1, if it is among the other arguments, and links /opt/milena/$1 to it.
install_archive() {
  link=$prefix/opt/milena/$1
  found=
  wanted=$1
  shift
  for archive; do
    case ${archive##*/} in "milena-$wanted"-[0-9]*.tar.gz) ;; *) continue ;; esac
    [ -z "$found" ] || fail "$found and $archive are both archives of $wanted; pass only one" 2
    found=$archive
  done
  if [ -z "$found" ]; then
    [ -d "$link/bin" ] || fail "$link is not installed; pass the archive milena-$wanted-VERSION-linux-ARCH.tar.gz" 2
    return
  fi
  name=$(basename "$found" .tar.gz)
  if [ ! -d "$prefix/opt/milena/$name" ]; then
    # An interrupted run must not leave a directory that looks complete.
    rm -rf "$link.incomplete"
    mkdir -p "$link.incomplete"
    tar -xzf "$found" -C "$link.incomplete" --strip-components=1 --no-same-owner
    mv "$link.incomplete" "$prefix/opt/milena/$name"
  fi
  ln -sfn "$name" "$link"
}

# Installs the configuration and the certificate of $service. A running service reloads a certificate that is renamed.
install_config() {
  [ -z "$prefix" ] || install -d -m 700 "$etc" "$prefix/var/log/milena-$service"
  for name in ca.crt node.pem server.properties; do
    rm -f "$etc/$name.new"
    install -m 640 "$here/$service/$name" "$etc/$name.new"
    [ -z "$prefix" ] || sed -i -E "s#([=,])((/etc|/var/lib|/var/log)/milena)#\1$prefix\2#g" "$etc/$name.new"
    if cmp -s "$etc/$name.new" "$etc/$name"; then
      rm "$etc/$name.new"
    elif [ ! -e "$etc/$name" ] || [ -n "$overwrite" ]; then
      sync "$etc/$name.new"
      mv "$etc/$name.new" "$etc/$name"
    else
      echo "install.sh: $etc/$name differs from $here/$service/$name; --overwrite replaces it" >&2
      rm "$etc/$name.new"
    fi
  done
}

# Prints the values of the keys that match $1. An editor may have added a byte order mark and carriage returns.
config_values() {
  LC_ALL=C tr '\r' '\n' <"$etc/server.properties" |
    LC_ALL=C sed -n -E -e "1s/^$(printf '\357\273\277')//" -e "s/^[[:space:]]*($1)[[:space:]]*[=:][[:space:]]*//p"
}

log_directories() {
  config_values 'log\.dirs|metadata\.log\.dir' | tr ',' ' '
}

install_unit() {
  unit=/etc/systemd/system/milena-$service.service
  install -D -m 644 "$here/$service/milena-$service.service" "$unit"
  [ -e "$here/$service/storage.env" ] || return 0
  mkdir -p "$unit.d"
  # With "-", a broker that has several disks starts although one of them is missing.
  printf '[Service]\n' >"$unit.d/log-directories.conf"
  for directory in $(log_directories); do echo "ReadWritePaths=-$directory"; done >>"$unit.d/log-directories.conf"
}

# Formats the log directories of $service that need it. The file "formatted" tells a lost disk from a new one.
format_storage() {
  INITIAL_CONTROLLERS=
  . "$here/$service/storage.env"
  empty=
  for directory in $(log_directories); do [ -e "$directory/meta.properties" ] || empty="$empty $directory"; done
  if [ -n "$empty" ] && [ "$mode" != --replace-disk ]; then
    [ ! -e "$etc/formatted" ] ||
      fail "not formatted any more:$empty. Mount the disk. If it is lost, mount a new one and pass --replace-disk.
If the whole cluster is lost, and $here is from a cluster with a new id, delete $prefix/etc/milena/*/formatted instead"
    [ -z "$INITIAL_CONTROLLERS" ] || [ "$mode" = --new-cluster ] ||
      fail "this is an initial controller: pass --new-cluster if the cluster has never run, otherwise --replace-disk" 2
  fi
  set -- "$prefix/opt/milena/cli/bin/milena" storage format --config "$etc/server.properties" \
    --cluster-id="$CLUSTER_ID" --ignore-formatted
  joins=
  if [ -n "$INITIAL_CONTROLLERS" ] && [ "$mode" = --new-cluster ]; then
    # A reinstalled host looks like a new one, so only the other controllers can tell whether this voter has run before.
    set -- "$@" --initial-controllers "$INITIAL_CONTROLLERS" --verify-new-quorum --add-scram "$ADMIN_CREDENTIAL"
  elif [ "$service" = controller-quorum ]; then
    set -- "$@" --no-initial-controllers
    joins=$empty
  fi
  if [ -z "$prefix" ]; then
    user=$(sed -n 's/^User=//p' "$here/$service/milena-$service.service")
    for directory in $empty; do install -d -m 750 -o "$user" -g "$user" "$directory"; done
    set -- runuser -u "$user" -- "$@"
  fi
  # With nothing to format, this still rejects the directories of another cluster or node.
  (cd / && "$@")
  install -m 640 /dev/null "$etc/formatted"
  sync "$etc"
  [ -n "$joins" ] || return 0
  [ "$mode" = --replace-disk ] && verb=replace || verb=add
  echo "This controller is not a voter yet. When it runs, enter on the operator's machine:" \
    "milena quorum $verb-controller $(config_values 'node\.id')" \
    "--command-config cluster/operator/operator.properties"
}

here=$(CDPATH= cd -- "$(dirname -- "$0")" && pwd)
mode= overwrite= prefix=
while [ $# -gt 0 ]; do
  case $1 in
    --new-cluster | --replace-disk)
      [ -z "$mode" ] || fail "pass only one of --new-cluster and --replace-disk" 2
      mode=$1
      ;;
    --overwrite) overwrite=yes ;;
    --prefix)
      prefix=${2:-}
      case $prefix in '' | [!/]* | *[!A-Za-z0-9_./@+-]*) fail "--prefix needs an absolute path without spaces" 2 ;; esac
      shift
      ;;
    -h | --help) usage && exit ;;
    -*) fail "unknown option $1; see --help" 2 ;;
    *) break ;;
  esac
  shift
done
for archive; do [ -f "$archive" ] || fail "$archive is not a file; options come before the archives" 2; done
[ -n "$prefix" ] || [ "$(id -u)" = 0 ] || fail "run this script as root, or pass --prefix" 2
[ -n "$prefix" ] || [ -d /run/systemd/system ] || fail "systemd is not running; pass --prefix to install without it" 2
services=$(cd "$here" && for file in */server.properties; do [ ! -e "$file" ] || echo "${file%/*}"; done)
[ -n "$services" ] || fail "$here has no services; run the copy of this script that milena cluster init wrote" 2

for service in cli $services; do install_archive "$service" "$@"; done
if [ -z "$prefix" ]; then
  install -D -m 644 "$here/milena.sysusers" /etc/sysusers.d/milena.conf
  install -D -m 644 "$here/milena.tmpfiles" /etc/tmpfiles.d/milena.conf
  systemd-sysusers /etc/sysusers.d/milena.conf
  systemd-tmpfiles --create /etc/tmpfiles.d/milena.conf
fi
for service in $services; do
  etc=$prefix/etc/milena/$service
  install_config
  [ -n "$prefix" ] || install_unit
  [ ! -e "$here/$service/storage.env" ] || format_storage
done

if [ -z "$prefix" ]; then
  systemctl daemon-reload
  for service in $services; do systemctl enable --now "milena-$service.service"; done
else
  echo "Start the services with:"
  for service in $services; do
    echo "  $prefix/opt/milena/$service/bin/milena-$service --config $prefix/etc/milena/$service/server.properties"
  done
fi
