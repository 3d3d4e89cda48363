#!/bin/sh
# Runs before Helm changes the brokers' StatefulSet:  scale-brokers.sh CONFIG_DIRECTORY 'NEW_IDS' [DECOMMISSION_OPTION...]
# CONFIG_DIRECTORY is the brokers' ConfigMap, which still has the old ids. They are read at run time, because a rollback
# runs the hook as it was rendered for the earlier revision. Every step can be repeated.
set -u
old_ids=$(cat "$1/node-ids" 2>/dev/null) || old_ids=''
new_ids=$2
shift 2
# The exit code of `milena` for an id that no broker has registered.
not_found=3

fail() {
  echo "ERROR: $1" >&2
  echo 'No pod was removed. See "Scale" in docs/operate/kubernetes.md.' >&2
  exit 1
}

# Lets the brokers join that an earlier or interrupted scale-down has decommissioned. The body is a subshell, so
# that it does not overwrite the variables of its caller.
recommission() (
  for id; do
    output=$(milena broker decommission "$id" --undo 2>&1)
    case $? in
      0 | "$not_found") ;;
      *)
        echo "WARNING: failed to recommission brokers: $output" >&2
        echo "If one of brokers $* was decommissioned, run: milena broker decommission ID --undo" >&2
        return
        ;;
    esac
  done
)

leaving=''
for id in $old_ids; do
  case " $new_ids " in *" $id "*) ;; *) leaving="${leaving:+$leaving }$id" ;; esac
done

if [ -z "${MILENA_ADMIN_SERVER:-}" ]; then
  [ -z "$leaving" ] || fail "Cannot decommission broker(s) $leaving without a gateway; set broker.scaling.adminServer."
  exit 0
fi

# A failure here does not fail the upgrade, because the upgrade may be what repairs the gateway or the quorum.
recommission $new_ids

# A broker whose pod was pending may register during the wait and get replicas, so the loop checks again afterwards.
decommissioned=''
while :; do
  registered=''
  for id in $leaving; do
    output=$(milena broker decommission "$id" "$@" 2>&1)
    case $? in
      0) registered="${registered:+$registered }$id" ;;
      "$not_found") ;;
      *)
        recommission $registered
        fail "Failed to decommission broker $id: $output"
        ;;
    esac
  done
  [ "$registered" != "$decommissioned" ] || exit 0
  echo "Decommissioning broker(s) $registered. If Helm stops waiting, repeat the upgrade or roll it back."
  milena broker decommission $registered --wait "$@" ||
    fail "The decommission of broker(s) $registered has not finished; repeat the upgrade or roll it back."
  decommissioned=$registered
done
