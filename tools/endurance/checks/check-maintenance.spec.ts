import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { COMPACTED_TOPIC, LARGE_TOPIC } from '../clients/workload.ts';
import { History } from '../history.ts';
import { checkMaintenance } from './check-maintenance.ts';

const record = { client: 'c', at: 0, partition: 0, offset: 0, producer: 'p', sequence: 0, sentAt: 0 };

function findings({ plannedMinutes = 10, logStart = 5, survivors = 1, snapshotOffset = 700 }) {
  const history = new History(() => {});
  for (const at of [0, 30 * 60_000]) history.add({ ...record, type: 'ack', bytes: 1, topic: COMPACTED_TOPIC, at });
  for (let count = 0; count < survivors; count += 1)
    history.add({ ...record, type: 'read', group: 'audit', topic: COMPACTED_TOPIC });
  history.add({ ...record, type: 'log-start', topic: LARGE_TOPIC, offset: logStart });
  const logDirectory = mkdtempSync(join(tmpdir(), 'milena-maintenance-'));
  try {
    const metadata = join(logDirectory, '__cluster_metadata-0');
    mkdirSync(metadata);
    writeFileSync(join(metadata, `${`${snapshotOffset}`.padStart(20, '0')}-0000000001.checkpoint`), '');
    return checkMaintenance([{ name: 'controller-101', logDirectory }], history, plannedMinutes).map(
      ({ message }) => message,
    );
  } finally {
    rmSync(logDirectory, { recursive: true });
  }
}

it.each([
  ['all three have happened', {}, []],
  [
    'the plan is short, although the run has taken long',
    { plannedMinutes: 9, logStart: 0, survivors: 2, snapshotOffset: 0 },
    [],
  ],
  ['no segment was deleted', { logStart: 0 }, [/^retention/]],
  ['every record of the compacted topic is left', { survivors: 2 }, [/^compaction/]],
  ['there is only the bootstrap snapshot', { snapshotOffset: 0 }, [/metadata snapshot$/]],
])('retention, compaction and snapshots: %s', (_, run, patterns) => {
  expect(findings(run)).toEqual(patterns.map((pattern) => expect.stringMatching(pattern)));
});
