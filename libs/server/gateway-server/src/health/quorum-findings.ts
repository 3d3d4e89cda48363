import type { DescribeQuorumResponse } from '@milena/raft';
import { nodeName } from '../requests/resource-name';
import { agreeing, named, type Finding } from './finding';

/** A voter fetches at least twice per second. One that has not caught up for this long is down or stuck. */
const BEHIND_MS = 10_000;

const RESTORE_QUORUM =
  'Start the controllers until a majority runs, or repair the network between them and to the gateway. ' +
  'Only if a majority is lost for good, use `milena quorum recover`.';

const RESOLVE_AHEAD =
  'Run `milena quorum recover` again with the newer metadata log, or give that log up. The manual page on disaster ' +
  'recovery has both procedures.';

/** The only finding of a gateway whose own metadata log a recovered quorum rejects. */
export const GATEWAY_AHEAD: Finding = {
  code: 'METADATA_AHEAD_OF_QUORUM',
  problem: 'This gateway has newer metadata than the recovered quorum, so it cannot check the cluster.',
  action: RESOLVE_AHEAD,
  resources: [],
};

/** The only finding of a gateway that has no metadata yet. */
export const GATEWAY_NOT_CAUGHT_UP: Finding = {
  code: 'GATEWAY_NOT_CAUGHT_UP',
  problem: 'This gateway has not caught up with an active controller since it started, so it cannot check the cluster.',
  action: `If this lasts, check controller.quorum.bootstrap.servers of the gateway. ${RESTORE_QUORUM}`,
  resources: [],
};

/** Describes a quorum without a leader. `unreachable` are the ids of the controllers that did not respond. */
export function noActiveController(unreachable: readonly number[]): Finding {
  const verb = agreeing(unreachable.length, 'does', 'do');
  const down = unreachable.length === 0 ? '' : `, and ${named('controller', unreachable)} ${verb} not respond`;
  return {
    code: 'NO_ACTIVE_CONTROLLER',
    problem:
      `No active controller is reachable${down}. Brokers keep serving the partitions that they lead, but no leader can ` +
      'be elected and no topic can change. The rest of this report uses the last known metadata.',
    action: RESTORE_QUORUM,
    resources: unreachable.map(nodeName),
  };
}

/** Describes controllers that do not have this cluster's metadata. `reason` is `LeaderInfo.foreignQuorum`. */
export function foreignControllers(reason: string): Finding {
  const finding = noActiveController([]);
  return { ...finding, action: `Do not erase or restart the brokers, which still have the metadata: ${reason}.` };
}

/** Describes the nodes whose metadata logs have records that a quorum recovery left out. */
export function aheadFindings({ voters, observers }: DescribeQuorumResponse): readonly Finding[] {
  const ids = [...voters, ...observers].flatMap(({ replica, isAheadOfRecovery }) =>
    isAheadOfRecovery ? replica.id : [],
  );
  if (ids.length === 0) return [];
  const subject = `${named('Node', ids)} ${agreeing(ids.length, 'has', 'have')}`;
  return [
    {
      code: 'METADATA_AHEAD_OF_QUORUM',
      problem: `${subject} newer metadata than the recovered quorum, and ${agreeing(ids.length, 'gets', 'get')} no metadata updates.`,
      action: RESOLVE_AHEAD,
      resources: ids.map(nodeName),
    },
  ];
}

/** Describes the voters that have not caught up with the quorum leader recently. */
export function voterFindings({ leaderId, voters }: DescribeQuorumResponse): readonly Finding[] {
  // The leader reports its current time as its own last fetch, so that only its clock is compared.
  const nowMs = voters.find(({ replica }) => replica.id === leaderId)?.lastFetchTimestamp ?? 0;
  const behind = voters
    .filter(
      ({ replica, lastCaughtUpTimestamp }) => replica.id !== leaderId && nowMs - lastCaughtUpTimestamp > BEHIND_MS,
    )
    .map(({ replica }) => replica.id)
    .sort((left, right) => left - right);
  if (behind.length === 0) return [];
  const spare = voters.length - behind.length - (Math.floor(voters.length / 2) + 1);
  const margin = spare > 0 ? `can lose ${spare} more` : 'cannot lose another one';
  const subject = `${named('Controller', behind)} ${agreeing(behind.length, 'is', 'are')}`;
  return [
    {
      code: 'CONTROLLER_BEHIND',
      problem: `${subject} down or behind the metadata log. The quorum of ${voters.length} controllers ${margin}.`,
      action:
        'Start each controller that is down, and restart no other one until `milena quorum describe` shows no lag.',
      resources: behind.map(nodeName),
    },
  ];
}
