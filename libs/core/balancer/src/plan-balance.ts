import type { Steps } from '@milena/model';
import { drain } from './goals/drain';
import { evenDiskUse } from './goals/even-disk-use';
import { evenLeaders } from './goals/even-leaders';
import { evenTopics, evenTotals } from './goals/even-replicas';
import { spreadReplicas } from './goals/spread-replicas';
import { isLeaving, type BrokerState, type Layout } from './layout';
import type { Plan, PlanRequest } from './plan';
import { readLayout } from './read-layout';
import { writePlan } from './write-plan';

const LEFT_OUT: Partial<Record<BrokerState, string>> = {
  cordoned: 'is cordoned: it keeps its replicas and gets no new ones',
  maintenance: 'is in maintenance mode: it keeps its replicas and gets no new ones',
  fenced: 'is fenced or shutting down: it gets no replicas, and partitions with a replica on it are not balanced',
};

/**
 * Plans the moves that empty decommissioning and unregistered brokers and balance the others. No goal harms an earlier
 * one: machines, racks, each topic's replica counts, total replica counts, disk use, preferred leaders. The same request
 * gives the same plan, and once its moves are complete the next plan is empty, unless they have freed space that it lacked.
 */
export function* planBalance(request: PlanRequest): Steps<Plan> {
  const layout = yield* readLayout(request);
  const obstacles = yield* drain(layout, isLeaving);
  const unspread = yield* spreadReplicas(layout);
  yield* evenTopics(layout, 'all');
  yield* evenTotals(layout, 'all');
  // A swap can make a move possible that the failure domains ruled out before. The next plan must not find it.
  let changed = request.sizeOf !== undefined;
  while (changed) changed = (yield* evenDiskUse(layout)) && (yield* evenTotals(layout, 'all'));
  yield* evenLeaders(layout, 'all');
  return yield* writePlan(layout, [...obstacles, ...unspread, ...leftOut(layout)]);
}

/** Covers every reason for which `readLayout` pins a partition, so that an empty plan without obstacles means balanced. */
function leftOut({ brokers, reassigningCount, offlineCount }: Layout): string[] {
  const sentences = brokers.flatMap(({ id, state }) =>
    LEFT_OUT[state] === undefined ? [] : [`Broker ${id} ${LEFT_OUT[state]}.`],
  );
  const short = brokers.flatMap(({ id, isShortOfSpace }) => (isShortOfSpace ? [id] : []));
  if (short.length > 0) {
    sentences.push(
      `Broker(s) ${short.join(', ')} have too little free space for some replicas: the plan may leave them uneven.`,
    );
  }
  if (offlineCount > 0) {
    sentences.push(`${offlineCount} partition(s) are offline: they are not balanced until they have a leader.`);
  }
  if (reassigningCount > 0) {
    sentences.push(
      `${reassigningCount} partition(s) are being reassigned: the plan counts them as if they had moved already.`,
    );
  }
  return sentences;
}
