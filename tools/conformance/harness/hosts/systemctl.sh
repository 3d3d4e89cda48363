#!/bin/sh
# A stand-in for systemctl on a machine of machines.mjs. It runs the ExecStart of an installed unit with the unit's user,
# groups and umask, and without its sandbox. Each start and stop is appended to /run/shared/events.
set -eu
[ "$*" != daemon-reload ] || exit 0
[ "$1 $2" != 'enable --now' ] || set -- start "$3"
name=${2%.service}
unit=/etc/systemd/system/$name.service
pid_file=/run/$name.pid
[ -f "$unit" ] || { echo "Unit $name.service not found." >&2 && exit 5; }

setting() { sed -n "s/^$1=//p" "$unit"; }
record() { echo "$1 $(hostname) $name" >>/run/shared/events; }
is_running() { [ -e "$pid_file" ] && grep -qs '^State:.[^Z]' "/proc/$(cat "$pid_file")/status"; }

start() {
  ! is_running || return 0
  user=$(setting User)
  # 61184 is the first id that systemd assigns for DynamicUser.
  owner=${user:-61184}
  groups=$(setting SupplementaryGroups)
  install -d -m "$(setting LogsDirectoryMode)" -o "$owner" -g "$owner" "/var/log/$(setting LogsDirectory)"
  umask "$(setting UMask)"
  cd /
  # shellcheck disable=SC2046 # ExecStart is a list of words.
  setsid setpriv --reuid "$owner" --regid "$owner" --groups "${groups:-$owner}" --no-new-privs $(setting ExecStart) \
    </dev/null >>"/var/log/$name.journal" 2>&1 &
  echo $! >"$pid_file"
  record start
}

stop() {
  is_running || return 0
  record stop
  kill "$(cat "$pid_file")"
  while is_running; do sleep 0.1; done
}

case $1 in
  start) start ;;
  stop) stop ;;
  restart) stop; start ;;
  *) echo "the stand-in for systemctl does not have the command $1" >&2 && exit 1 ;;
esac
