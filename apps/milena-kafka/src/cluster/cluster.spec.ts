import { once } from 'node:events';
import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseTopics } from '@milena/seed';
import { createTopics } from '../probes/topics';
import { Cluster } from './cluster';
import { CONTROLLER_ID } from './node-base';

describe('a cluster with a data directory', () => {
  let dataDir: string;
  let cluster: Cluster;
  beforeEach(async () => {
    dataDir = mkdtempSync(join(tmpdir(), 'milena-kafka-'));
    cluster = new Cluster({ dataDir });
    await cluster.start();
  });
  afterEach(async () => {
    await cluster.stop();
    rmSync(dataDir, { recursive: true });
  });

  it('reserves space for the metadata log of each node', () => {
    for (const id of [CONTROLLER_ID, cluster.brokers[0]!.id])
      expect(statSync(`${dataDir}/node-${id}/__cluster_metadata-0/reserve`).size).toBeGreaterThan(0);
  });

  it('serves no client after a fatal error of its controller, and names that error', async () => {
    const socket = connect(Number(cluster.brokers[0]!.address.split(':')[1]), '127.0.0.1').on('error', () => undefined);
    await once(socket, 'connect');
    const closed = new Promise((resolve) => socket.resume().on('close', resolve));
    rmSync(`${dataDir}/node-${CONTROLLER_ID}`, { recursive: true });

    // The index of the metadata log is created with its first entry.
    void createTopics(cluster, parseTopics({ first: { partitions: 100 } }))
      .then(() => createTopics(cluster, parseTopics(['second'])))
      .catch(() => undefined);
    await closed;
    expect(() => cluster.image()).toThrow('failed with a fatal error');
  });
});
