import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { initCommand } from './init';

describe('milena init', () => {
  const output = { write: () => undefined };
  let folder: string;
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'milena-init-'));
  });
  afterEach(() => {
    rmSync(folder, { recursive: true, force: true });
  });

  const replicationKeys = () =>
    readFileSync(join(folder, 'server.properties'), 'utf8').match(/^.*replication\.factor.*$/gm);

  it('writes --replication-factor for all three internal topics', async () => {
    await initCommand(folder, { host: [], replicationFactor: 3 }, output);
    expect(replicationKeys()).toEqual([
      'offsets.topic.replication.factor=3',
      'transaction.state.log.replication.factor=3',
      'share.coordinator.state.topic.replication.factor=3',
    ]);
  });

  it('writes no factor by default, so that cluster health reports the single replica when brokers join', async () => {
    await initCommand(folder, { host: [] }, output);
    expect(replicationKeys()).toBeNull();
  });
});
