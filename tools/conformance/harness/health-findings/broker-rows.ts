// The findings about brokers that stop, hang or lag, and about the partitions that depend on them.
import { once } from 'node:events';
import { createServer } from 'node:net';
import { freePortStep } from '../free-port-step.ts';
import { capture } from '../process.ts';
import { clusterOf, idsIn, WITHIN_MS, type OperatedCluster, type Finding } from './operated-cluster.ts';
import type { RowGroup } from './run-rows.ts';

const MIN_ISR = 'min.insync.replicas';
const UNDER_MIN_ISR = 'PARTITIONS_UNDER_MIN_ISR < BROKER_FENCED';
const UNDER_REPLICATED = 'PARTITIONS_UNDER_REPLICATED < BROKER_FENCED';
const OFFLINE = 'PARTITIONS_OFFLINE < BROKER_FENCED';
const THROTTLE = 'follower.replication.throttled.rate';

/** Occupies the port of a supervisor's second broker. */
const portHolder = createServer().unref();

const startNamed = (cluster: OperatedCluster, finding: Finding) => cluster.start(...idsIn(finding));

export const brokerRows: RowGroup = {
  start: clusterOf({ brokers: 3 }),
  rows: [
    {
      code: 'NO_ACTIVE_BROKER',
      produce: (cluster) => Promise.all([1, 2, 3].map((id) => cluster.stop(id))),
      report: ['BROKER_FENCED', 'NO_ACTIVE_BROKER < BROKER_FENCED'],
      remedy: (cluster) => cluster.start(1, 2, 3),
    },
    {
      code: 'BROKER_FENCED',
      async produce(cluster) {
        await cluster.createTopic('pair', [[2, 1]], { [MIN_ISR]: '2' });
        await cluster.createTopic('solo', [[2]], { [MIN_ISR]: '1' });
        await cluster.kill(2);
      },
      report: ['BROKER_FENCED', OFFLINE, UNDER_MIN_ISR],
      remedy: startNamed,
    },
    {
      code: 'PARTITIONS_OFFLINE',
      async produce(cluster) {
        await cluster.createTopic('solo', [[3]], { [MIN_ISR]: '1' });
        await cluster.stop(3);
      },
      report: ['BROKER_FENCED', OFFLINE],
      remedy: (cluster, { action }) => cluster.start(Number(capture(/^Start broker (\d+) /, action))),
    },
    {
      code: 'PARTITIONS_OFFLINE',
      variant: 'unclean',
      async produce(cluster) {
        await cluster.createTopic('diverged', [[2, 1]]);
        await cluster.stop(1);
        await cluster.produce('diverged', 1);
        await cluster.stop(2);
        await cluster.start(1);
      },
      report: ['BROKER_FENCED', OFFLINE],
      remedy: (cluster, finding) => cluster.follow(finding, /--unclean/),
      remaining: ['BROKER_FENCED', UNDER_REPLICATED],
      restore: (cluster) => cluster.start(2),
    },
    {
      code: 'PARTITIONS_UNDER_MIN_ISR',
      variant: 'last-resort',
      async produce(cluster) {
        await cluster.createTopic('strict', [[1, 2]], { [MIN_ISR]: '2' });
        await cluster.stop(2);
      },
      report: ['BROKER_FENCED', UNDER_MIN_ISR],
      remedy: (cluster, finding) => cluster.follow(finding, /^config set/, { values: { TOPIC: 'strict' } }),
      remaining: ['BROKER_FENCED', UNDER_REPLICATED],
      restore: (cluster) => cluster.start(2),
    },
    {
      code: 'PARTITIONS_UNDER_REPLICATED',
      async produce(cluster) {
        await cluster.createTopic('lagging', [[1, 2]], { 'follower.replication.throttled.replicas': '*' });
        await cluster.milena(['config', 'set', 'broker', '2', `${THROTTLE}=1`]);
        await cluster.stop(2);
        await cluster.produce('lagging', 3_000);
        await cluster.start(2);
      },
      remedy: (cluster) => cluster.milena(['config', 'set', 'broker', '2', '--delete', THROTTLE]),
    },
    {
      code: 'STRAY_DIRECTORIES',
      async produce(cluster) {
        await cluster.createTopic('gone', [[1, 2]]);
        await cluster.produce('gone', 1);
        await cluster.stop(1);
        await cluster.deleteTopics();
        await cluster.start(1);
      },
      async remedy(cluster, finding) {
        await cluster.follow(finding, /^broker strays/);
        await cluster.follow(finding, /^broker delete-strays/, { values: { ID: idsIn(finding)[0] } });
      },
    },
    {
      code: 'BROKER_NOT_REGISTERED',
      async produce(operated) {
        const step = await freePortStep(operated.cluster, 1);
        const { hostname, port } = new URL(`tcp://${operated.cluster.listener('broker', 1, 'PLAINTEXT')}`);
        await once(portHolder.listen(Number(port) + step, hostname), 'listening');
        await operated.stop(1);
        operated.cluster.restart('broker', 1, ['--set', 'broker.count=2', '--set', `broker.port.step=${step}`]);
      },
      async remedy({ cluster }) {
        await once(portHolder.close(), 'close');
        cluster.signal('broker', 1, 'SIGHUP');
      },
      endsCluster: true,
    },
    {
      code: 'MOVES_STALLED',
      async produce(cluster) {
        await cluster.createTopic('moving', [[1, 2]]);
        await cluster.stop(3);
        await cluster.milena(['broker', 'decommission', '2']);
      },
      report: ['BROKER_FENCED', 'MOVES_STALLED'],
      remedy: (cluster, { problem }) => cluster.start(Number(capture(/stalled: .*\bbroker (\d+)/i, problem))),
      endsCluster: true,
    },
    {
      code: 'BROKER_FENCED',
      variant: 'decommission',
      async produce(cluster) {
        await cluster.createTopic('pair', [[1, 2]]);
        await cluster.kill(2);
      },
      report: ['BROKER_FENCED', UNDER_REPLICATED],
      remedy: (cluster, finding) => cluster.follow(finding, /decommission/, { values: { ID: idsIn(finding)[0] } }),
      endsCluster: true,
    },
  ],
};

/** These findings last only until the controller fences the broker, so this cluster fences late. */
export const hungBrokerRows: RowGroup = {
  start: clusterOf({ brokers: 2, set: ['broker.fast.fencing.timeout.ms=0', 'broker.session.timeout.ms=40000'] }),
  rows: [
    {
      code: 'BROKER_UNREACHABLE',
      produce: async ({ cluster }) => cluster.signal('broker', 2, 'SIGSTOP'),
      remedy: async ({ cluster }, finding) => cluster.signal('broker', idsIn(finding)[0]!, 'SIGCONT'),
    },
    {
      code: 'BROKER_SHUTTING_DOWN',
      async produce(operated) {
        await operated.createTopic('led', [[2, 1]]);
        // The controller lets broker 2 stop only after broker 1 has learnt of the new leader.
        operated.cluster.signal('broker', 1, 'SIGSTOP');
        operated.cluster.signal('broker', 2, 'SIGTERM');
      },
      report: ['BROKER_SHUTTING_DOWN', 'PARTITIONS_UNDER_REPLICATED < BROKER_SHUTTING_DOWN'],
      tolerated: ['BROKER_UNREACHABLE'],
      async remedy(operated, finding) {
        operated.cluster.signal('broker', 1, 'SIGCONT');
        await operated.cluster.exited('broker', 2, WITHIN_MS);
        await startNamed(operated, finding);
      },
    },
  ],
};
