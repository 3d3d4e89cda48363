import { TimeSlicer } from '@milena/platform';
import { REJECTED_RECORDS_MAX } from '@milena/record-batch';
import type { AppendOutcome, AppendRequest } from '@milena/replica-manager';
import type { BrokerContext } from '../broker-context';

/** Batches that are appended in one step. The first append to a partition opens its files, and takes longest. */
const ENTRIES_PER_PART = 250;

type Appender = Pick<BrokerContext, 'replicaManager' | 'platform'>;

/**
 * Appends the batches of a produce request, and resolves to their outcomes in order. A large request is appended in
 * parts, between which the broker serves others. The parts wait for their acknowledgements concurrently.
 */
export function appendInParts(broker: Appender, request: AppendRequest): Promise<readonly AppendOutcome[]> {
  return request.entries.length <= ENTRIES_PER_PART ? append(broker, request) : appendEachPart(broker, request);
}

function append({ replicaManager }: Appender, request: AppendRequest): Promise<readonly AppendOutcome[]> {
  return new Promise((resolve) => replicaManager.append(request, resolve));
}

async function appendEachPart(broker: Appender, request: AppendRequest): Promise<readonly AppendOutcome[]> {
  const { clock } = broker.platform;
  const slicer = new TimeSlicer(broker.platform);
  const deadlineMs = clock.monotonicMs() + request.timeoutMs;
  const parts: Promise<readonly AppendOutcome[]>[] = [];
  let isWaiting = false;
  for (let first = 0; first < request.entries.length; first += ENTRIES_PER_PART) {
    if (first > 0) await slicer.pause();
    const beganMs = clock.monotonicMs();
    // A part starts only when the one before it is in the logs, because both may have batches for one partition.
    isWaiting = await new Promise<boolean>((resolve, reject) => {
      const outcomes = append(broker, {
        ...request,
        entries: request.entries.slice(first, first + ENTRIES_PER_PART),
        timeoutMs: Math.max(0, deadlineMs - beganMs),
        onWaiting: () => resolve(true),
      });
      parts.push(outcomes);
      outcomes.then(() => resolve(false), reject);
      // The dispatcher charges only the first step to the client's request quota.
      if (first > 0) request.onWork(clock.monotonicMs() - beganMs, false);
    });
  }
  if (isWaiting) request.onWaiting();
  return withLimitedRecordErrors((await Promise.all(parts)).flat());
}

/** Applies the limit of record errors, which each part has by itself, to the entire request. */
function withLimitedRecordErrors(outcomes: readonly AppendOutcome[]): readonly AppendOutcome[] {
  let remaining = REJECTED_RECORDS_MAX;
  return outcomes.map((outcome) => {
    if (outcome.rejectedRecords === undefined) return outcome;
    const rejectedRecords = outcome.rejectedRecords.slice(0, remaining);
    remaining -= rejectedRecords.length;
    return { ...outcome, rejectedRecords };
  });
}
