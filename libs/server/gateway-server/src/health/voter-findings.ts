import { nodeName } from '@milena/admin-api';
import type { MetadataImage } from '@milena/metadata';
import { endpointText, shellWord } from '@milena/model';
import type { DescribeQuorumResponse, ReplicaProgress } from '@milena/raft';
import { agreeing, named, type Finding, type NodeReport } from './finding';

/** A controller fetches at least twice per second. One that has not caught up for this long is down or stuck. */
const BEHIND_MS = 10_000;

const idsOf = (replicas: readonly ReplicaProgress[]): readonly number[] =>
  [...new Set(replicas.map(({ replica }) => replica.id))].sort((left, right) => left - right);

/** Describes the voters that are behind, the running controllers that do not vote, and a quorum that is too small. */
export function voterFindings(
  image: MetadataImage,
  nodes: readonly NodeReport[],
  { leaderId, voters, observers }: DescribeQuorumResponse,
): readonly Finding[] {
  // The leader reports its current time as its own last fetch, so that only its clock is compared.
  const nowMs = voters.find(({ replica }) => replica.id === leaderId)?.lastFetchTimestamp ?? 0;
  const behind = voters.filter(
    ({ replica, lastCaughtUpTimestamp }) => replica.id !== leaderId && nowMs - lastCaughtUpTimestamp > BEHIND_MS,
  );
  const controllerIds = nodes.flatMap(({ nodeId, roles }) => (roles.includes('controller') ? [nodeId] : []));
  // The leader remembers an observer for minutes, also one with the directory id of a disk that has been replaced since.
  // A voter also observes under a temporary directory id, until its first start or a repair is complete.
  const observing = observers.filter(
    ({ replica: { id }, lastFetchTimestamp }) =>
      controllerIds.includes(id) &&
      nowMs - lastFetchTimestamp <= BEHIND_MS &&
      !voters.some((voter) => voter.replica.id === id && voter.lastFetchTimestamp > lastFetchTimestamp),
  );
  return [
    ...behindFindings(idsOf(behind), voters.length),
    ...observerFindings(observing, idsOf(voters)),
    ...sizeFindings(image, idsOf(voters), idsOf(observing)),
  ];
}

function behindFindings(behind: readonly number[], voterCount: number): readonly Finding[] {
  if (behind.length === 0) return [];
  const spare = voterCount - behind.length - (Math.floor(voterCount / 2) + 1);
  const margin = spare > 0 ? `can lose ${spare} more` : 'cannot lose another one';
  const subject = `${named('Controller', behind)} ${agreeing(behind.length, 'is', 'are')}`;
  return [
    {
      code: 'CONTROLLER_BEHIND',
      problem: `${subject} down or behind the metadata log. The quorum of ${voterCount} controllers ${margin}.`,
      action:
        'Start each controller that is down, and check the disk of one that is running. Restart no other controller until ' +
        '`milena quorum describe` shows no lag.',
      resources: behind.map(nodeName),
    },
  ];
}

function observerFindings(observers: readonly ReplicaProgress[], voterIds: readonly number[]): readonly Finding[] {
  const observing = idsOf(observers);
  const [id] = observing;
  if (id === undefined) return [];
  // A command that connects to a broker cannot find out the endpoint.
  const endpoint = observers.find(({ replica }) => replica.id === id)?.endpoint;
  const target = `${shellWord(id)} --endpoint ${endpoint === undefined ? 'HOST:PORT' : shellWord(endpointText(endpoint))}`;
  const remedy = voterIds.includes(id)
    ? `Controller ${id} has a new disk, and the quorum still expects the old one: run \`milena quorum replace-controller ${target}\`.`
    : `Run \`milena quorum add-controller ${target}\`, or stop the controller if it was removed on purpose.`;
  const verb = agreeing(observing.length, 'is only an observer, so it does', 'are only observers, so they do');
  return [
    {
      code: 'CONTROLLER_NOT_VOTER',
      problem: `${named('Controller', observing)} ${verb} not count towards the majority of the quorum.`,
      action: `${remedy}${observing.length > 1 ? ' Then continue with the next controller.' : ''}`,
      resources: observing.map(nodeName),
    },
  ];
}

/**
 * Describes a quorum that survives the loss of no voter. A single voter is not reported while all brokers share one host,
 * as in development, because that host is a single point of failure anyway. Four voters survive as much as three.
 */
function sizeFindings(
  image: MetadataImage,
  voterIds: readonly number[],
  observing: readonly number[],
): readonly Finding[] {
  const hosts = new Set(image.brokers().map(({ listeners }) => listeners.at(-1)?.host));
  if (voterIds.length > 2 || (voterIds.length < 2 && hosts.size < 2)) return [];
  const isAddingEnough = new Set([...voterIds, ...observing]).size > 2;
  const size = agreeing(voterIds.length, 'one voter', 'two voters, and needs both for a majority');
  return [
    {
      code: 'QUORUM_TOO_SMALL',
      problem: `The quorum has only ${size}. If ${agreeing(voterIds.length, 'it', 'one')} stops, no leader can be elected and no topic can change.`,
      action: isAddingEnough
        ? 'Restart no controller until the quorum has three voters.'
        : 'Add controllers until the quorum has three voters. Format each one with `milena storage format --config FILE ' +
          '--cluster-id=CLUSTER_ID --no-initial-controllers`, start it, and run `milena quorum add-controller ID --endpoint HOST:PORT`.',
      resources: voterIds.map(nodeName),
      ...(isAddingEnough && { cause: 'CONTROLLER_NOT_VOTER' }),
    },
  ];
}
