import type { UnformattedController } from '@milena/cluster-protocol';
import type { Uuid } from '@milena/model';

/** The smallest quorum that survives the loss of one disk. */
const RESILIENT_VOTER_COUNT = 3;

/** What one controller reported. `leading` is set if the controller is the leader of its quorum. */
export type ControllerState =
  | {
      readonly kind: 'formatted';
      readonly clusterId: string;
      readonly leading?: { readonly voterCount: number; readonly isDynamic: boolean };
    }
  | ({ readonly kind: 'unformatted' } & UnformattedController)
  | { readonly kind: 'unknown'; readonly reason: string };

/** The responses of one round of requests, by `host:port`. */
export type Survey = ReadonlyMap<string, ControllerState>;

/** The node whose log directories are empty. */
export interface EmptyNode {
  readonly isController: boolean;
  /** `controller.quorum.bootstrap.servers`, each as `host:port`. */
  readonly bootstrapServers: readonly string[];
  /** Set for a controller with `controller.quorum.auto.bootstrap`. `address` is its advertised `host:port`. */
  readonly candidate: { readonly address: string; readonly incarnationId: Uuid } | undefined;
}

/** Whether to format for an existing cluster, to found a new cluster as its only voter, or to survey again. */
export type FormatDecision =
  | { readonly kind: 'join'; readonly clusterId: string }
  | { readonly kind: 'found' }
  | { readonly kind: 'wait'; readonly reason: string };

/**
 * Decides how an empty node formats itself, from the latest survey and the one before it.
 *
 * One formatted controller rules out founding. Otherwise only the bootstrap server with the lowest node id founds, after
 * the same processes have confirmed in both surveys that they are unformatted. A process never becomes unformatted
 * again, so all of them were unformatted at one moment between the surveys. None of them may have an objection.
 */
export function decideFormat(node: EmptyNode, latest: Survey, previous: Survey): FormatDecision {
  const formatted = [...latest.values()].filter((state) => state.kind === 'formatted');
  const [first] = formatted;
  if (first === undefined) return decideFounding(node, latest, previous);
  const { clusterId } = first;
  const other = formatted.find((state) => state.clusterId !== clusterId);
  if (other !== undefined) return wait(`the controllers belong to two clusters, ${clusterId} and ${other.clusterId}`);
  const leading = formatted.find((state) => state.leading !== undefined)?.leading;
  if (leading === undefined) return wait(`cluster ${clusterId} exists, but its quorum has no reachable leader`);
  // A static voter is identified by its node id alone, so an empty controller would count as its former self.
  if (node.isController && !leading.isDynamic) {
    return wait(`cluster ${clusterId} has a static quorum (kraft.version 0), which an empty controller must not join`);
  }
  // No records are stored while the loss of the founder's disk would still lose the cluster.
  const votersMin = node.isController ? 1 : Math.min(RESILIENT_VOTER_COUNT, node.bootstrapServers.length);
  if (leading.voterCount < votersMin) {
    return wait(`the quorum of cluster ${clusterId} has ${leading.voterCount} of the ${votersMin} required voters`);
  }
  return { kind: 'join', clusterId };
}

function decideFounding({ bootstrapServers, candidate }: EmptyNode, latest: Survey, previous: Survey): FormatDecision {
  const confirmed = new Map<string, UnformattedController>();
  const silent: string[] = [];
  for (const address of bootstrapServers) {
    const state = latest.get(address);
    if (state?.kind === 'unformatted') confirmed.set(address, state);
    else silent.push(`${address} (${state?.kind === 'unknown' ? state.reason : 'no response'})`);
  }
  if (silent.length > 0) {
    const what = candidate ? 'no confirmation of being unformatted from' : 'no controller has reported a cluster id:';
    return wait(`${what} ${silent.join(', ')}`);
  }
  const objection = [...confirmed.values()].find((each) => each.objection !== undefined)?.objection;
  if (objection !== undefined) return wait(objection);
  if (candidate === undefined) return wait('all controllers are unformatted');
  const problem = misconfiguration(confirmed, bootstrapServers);
  if (problem !== undefined) return wait(problem);
  // Behind a load-balanced address, each controller could otherwise take its own response for that of all.
  const own = confirmed.get(candidate.address);
  if (own?.incarnationId !== candidate.incarnationId) {
    return wait(`this controller cannot found a cluster: it is not a bootstrap server at ${candidate.address}`);
  }
  const founderId = Math.min(...[...confirmed.values()].map(({ nodeId }) => nodeId));
  if (founderId !== own.nodeId)
    return wait(`all controllers are unformatted; controller ${founderId} founds the cluster`);
  const isStable = [...confirmed].every(([address, { incarnationId }]) => {
    const before = previous.get(address);
    return before?.kind === 'unformatted' && before.incarnationId === incarnationId;
  });
  return isStable ? { kind: 'found' } : wait('all controllers are unformatted; requesting a second confirmation');
}

/** Returns why two of the controllers might both consider themselves the founder, if they might. */
function misconfiguration(
  confirmed: ReadonlyMap<string, UnformattedController>,
  bootstrapServers: readonly string[],
): string | undefined {
  const addresses = new Map<number, string>();
  const asSet = (servers: readonly string[]): string => [...new Set(servers)].sort().join();
  for (const [address, { nodeId, bootstrapServers: theirs }] of confirmed) {
    const twin = addresses.get(nodeId);
    if (twin !== undefined) return `the bootstrap servers ${twin} and ${address} both have node.id ${nodeId}`;
    addresses.set(nodeId, address);
    if (asSet(theirs) !== asSet(bootstrapServers)) {
      return `controller ${nodeId} at ${address} has different controller.quorum.bootstrap.servers`;
    }
  }
  return undefined;
}

function wait(reason: string): FormatDecision {
  return { kind: 'wait', reason };
}
