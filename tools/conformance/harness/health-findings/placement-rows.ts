// The findings about the placement of replicas and the configuration of nodes. These rows wait for no timeout.
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { capture, run } from '../process.ts';
import { clusterOf, idsIn, WITHIN_MS, type OperatedCluster, type Finding } from './operated-cluster.ts';
import type { RowGroup } from './run-rows.ts';

const OFFSETS = '__consumer_offsets';

/** Restarts a broker from a copy of its bundle that has an older version number. */
async function downgrade(operated: OperatedCluster, id: number) {
  const broker = operated.cluster.process('broker', id);
  const { argv } = broker;
  const { node } = await operated.call('NodeService/GetNode', { name: `nodes/${id}` });
  const bundle = argv[1]!;
  // Beside the original, the copy finds the same native modules.
  const copy = mkdtempSync(`${dirname(bundle)}-older-`);
  try {
    cpSync(dirname(bundle), copy, { recursive: true });
    const program = join(copy, 'program.js');
    writeFileSync(program, readFileSync(program, 'utf8').replaceAll(`"${node!.version}"`, '"0.0.1"'));
    broker.argv = argv.with(1, join(copy, 'main.js'));
    await operated.restart(id);
  } finally {
    broker.argv = argv;
    rmSync(copy, { recursive: true });
  }
}

async function balance(cluster: OperatedCluster, finding: Finding) {
  await cluster.follow(finding, /^cluster balance$/);
  await cluster.follow(finding, /--execute/);
}

export const placementRows: RowGroup = {
  start: clusterOf({ brokers: 3, set: ['offsets.topic.num.partitions=1'] }),
  rows: [
    {
      code: 'SINGLE_REPLICA_TOPICS',
      produce: (cluster) => cluster.createTopic('single', [[1], [2]]),
      async remedy(cluster, finding) {
        await cluster.follow(finding, /--dry-run/);
        await cluster.follow(finding, /--wait/);
      },
    },
    {
      code: 'SINGLE_REPLICA_TOPICS',
      variant: 'intended',
      produce: (cluster) => cluster.createTopic('scratch', [[1]]),
      remedy: (cluster, finding) => cluster.follow(finding, /^config set/),
    },
    {
      code: 'BROKER_IN_MAINTENANCE',
      produce: (cluster) => cluster.milena(['broker', 'maintenance', '2']),
      remedy: (cluster, finding) => cluster.follow(finding, /--off/, { values: { ID: idsIn(finding)[0] } }),
    },
    {
      code: 'REPLICATION_CONFIG_MISMATCH',
      produce: (cluster) =>
        Promise.all([1, 2, 3].map((id) => cluster.restart(id, { 'default.replication.factor': 3 }))),
      async remedy(cluster, finding) {
        const [key, value] = capture(/`(\S+=\S+)`/, finding.action).split('=');
        for (const id of idsIn(finding)) await cluster.restart(id, { [key!]: value! });
      },
    },
    {
      code: 'MIXED_VERSIONS',
      produce: (cluster) => downgrade(cluster, 3),
      async remedy(cluster, finding) {
        for (const id of idsIn(finding)) await cluster.restart(id);
      },
    },
    {
      code: 'REPLICAS_SHARE_MACHINE',
      async produce(cluster) {
        await Promise.all([1, 2].map((id) => cluster.restart(id, { 'broker.machine.id': 'm1' })));
        await cluster.createTopic('doubled', [[1, 2]]);
      },
      remedy: balance,
    },
    {
      code: 'MACHINE_IN_SEVERAL_RACKS',
      produce: (cluster) =>
        Promise.all(
          ['a', 'b'].map((rack, index) =>
            cluster.restart(index + 1, { 'broker.machine.id': 'm1', 'broker.rack': rack }),
          ),
        ),
      async remedy(cluster, finding) {
        await cluster.follow(finding, /^broker list/);
        await cluster.restart(2, { 'broker.machine.id': 'm2' });
        await cluster.follow(finding, /--execute/);
      },
    },
    {
      code: 'REPLICAS_SHARE_RACK',
      async produce(cluster) {
        await Promise.all(['a', 'a', 'b'].map((rack, index) => cluster.restart(index + 1, { 'broker.rack': rack })));
        await cluster.createTopic('crowded', [[1, 2]]);
      },
      remedy: balance,
    },
    {
      code: 'INTERNAL_TOPIC_REPLICATION',
      async produce(operated) {
        await operated.createTopic('consumed', [[1, 2, 3]]);
        const member = ['-b', operated.cluster.bootstrap, '-G', 'billing', '-e', 'consumed'];
        await run('kcat', member, { timeoutMs: WITHIN_MS });
        await operated.milena(['topic', 'reassign', OFFSETS, '0=1', '--wait']);
      },
      remedy: (cluster, finding) => cluster.follow(finding, /^topic set-replication-factor/),
    },
  ],
};
