import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { TIERED_TOPICS } from '../clients/workload.ts';
import { History } from '../history.ts';
import { checkTiering } from './check-tiering.ts';

const topic = TIERED_TOPICS[0]!;
const BACKUP = ['backup/points/1', 'compacted/id/0/name'];

function findings({ logStart = 0, segment = '00000000000000000100.log', keys = BACKUP, heartbeats = 2 }) {
  const directory = mkdtempSync(join(tmpdir(), 'milena-tiering-'));
  mkdirSync(join(directory, `${topic}-0`));
  writeFileSync(join(directory, `${topic}-0`, segment), '');
  const history = new History(() => {});
  history.add({ type: 'log-start', client: 'c', at: 0, topic, partition: 0, offset: logStart });
  const partitions = { [`${topic}-0`]: { replicas: [1] } };
  const cluster = { partitions, withId: () => ({ logDirectoryOf: () => directory }) };
  const heartbeatKeys = Array.from({ length: heartbeats }, (_, index) => `clusters/id/heartbeats/${index}`);
  const objects = [...keys, ...heartbeatKeys].map((key) => ({ key }));
  try {
    return checkTiering(cluster, history, objects).map(({ message }) => message);
  } finally {
    rmSync(directory, { recursive: true });
  }
}

it('passes a partition whose start is only in the store', () => expect(findings({})).toEqual([]));

it.each([
  [{ logStart: 100 }, 'has lost its records below offset 100'],
  [{ segment: '00000000000000000000.log' }, 'has deleted no local segment'],
  [{ keys: BACKUP.slice(1) }, 'has no backup below backup/points/'],
  [{ keys: BACKUP.slice(0, 1) }, 'has no backup below compacted/'],
  [{ keys: [...BACKUP, 'topics/id/0/name.1.unexplained'] }, 'has an unexplained segment'],
  [{ heartbeats: 0 }, 'has 0 heartbeats'],
  [{ heartbeats: 6 }, 'has 6 heartbeats'],
])('fails %j', (state, message) => expect(findings(state)).toEqual([expect.stringContaining(message)]));
