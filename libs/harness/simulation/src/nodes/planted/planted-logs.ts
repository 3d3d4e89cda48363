import type { LogAppend, LogDirectory, LogFetch, PartitionLog } from '@milena/log-store';
import { failure, minOffset, success, timestampMs } from '@milena/model';
import { readBatchHeader, readTransactionMarker } from '@milena/record-batch';
import { withMethods } from '../../with-methods';
import type { PortBug } from './planted-ports';

const WRONG_METHODS: Partial<Record<PortBug, (log: PartitionLog) => Partial<PartitionLog>>> = {
  'logs are cut at their own end': (log) => ({ truncateTo: () => log.truncateTo(log.logEndOffset) }),
  'followers forget producers': forgettingAsFollower,
  'one batch of a producer is remembered': rememberingOneBatch,
  'aborted batches are remembered': rememberingAborted,
  'the last stable offset ignores unreplicated markers': (log) => ({
    lastStableOffset: (highWatermark) => minOffset(highWatermark, log.lastStableOffset(log.logEndOffset)),
  }),
  'aborted transactions are listed from the fetch offset': (log) => ({
    fetch: ((read: LogFetch) => {
      const found = log.fetch(read);
      if (found.kind !== 'ready') return found;
      const abortedTransactions = found.abortedTransactions?.filter((each) => each.firstOffset >= read.from);
      return { ...found, abortedTransactions };
    }) as PartitionLog['fetch'],
  }),
};

/** Plants a bug in the logs of a log directory. */
export function plantInLogs(directory: LogDirectory, bug: PortBug | undefined): LogDirectory {
  const wrong = bug && WRONG_METHODS[bug];
  if (wrong === undefined) return directory;
  return withMethods(directory, {
    getOrCreate(...wanted) {
      const found = directory.getOrCreate(...wanted);
      return found.ok ? success(withMethods(found.value, wrong(found.value))) : found;
    },
  });
}

function forgettingAsFollower(log: PartitionLog): Partial<PartitionLog> {
  return {
    appendAsFollower(batches) {
      const appended = log.appendAsFollower(batches);
      log.expireProducers(timestampMs(Number.MAX_SAFE_INTEGER));
      return appended;
    },
  };
}

function rememberingOneBatch(log: PartitionLog): Partial<PartitionLog> {
  return {
    appendAsLeader(batches, leaderEpoch) {
      const appended = log.appendAsLeader(batches, leaderEpoch);
      if (!appended.ok || !appended.value.isDuplicate) return appended;
      const last = log.producer(readBatchHeader(batches).producerId)?.batches.at(-1);
      const isLast = last?.lastOffset === appended.value.lastOffset;
      return isLast ? appended : failure('OUT_OF_ORDER_SEQUENCE_NUMBER', 'neither the last batch nor the next');
    },
  };
}

function rememberingAborted(log: PartitionLog): Partial<PartitionLog> {
  const open = new Map<number, Map<number, LogAppend>>();
  const aborted = new Map<string, LogAppend>();
  return {
    appendAsLeader(batches, leaderEpoch) {
      const { producerId, baseSequence, isControl } = readBatchHeader(batches);
      const former = isControl ? undefined : aborted.get(`${producerId}/${baseSequence}`);
      if (former !== undefined) return success({ ...former, isDuplicate: true });
      const appended = log.appendAsLeader(batches, leaderEpoch);
      if (!appended.ok) return appended;
      const own = open.get(producerId) ?? new Map<number, LogAppend>();
      if (!isControl) open.set(producerId, own.set(baseSequence, appended.value));
      else if (open.delete(producerId) && readTransactionMarker(batches)?.outcome === 'abort')
        for (const [sequence, each] of own) aborted.set(`${producerId}/${sequence}`, each);
      return appended;
    },
  };
}
