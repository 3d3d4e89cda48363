// A small Milena cluster without TLS as the source of the link `prod`, for the cases about what operators see.
import { startCluster } from '../cluster.ts';
import { OperatedCluster, WITHIN_MS } from '../health-findings/operated-cluster.ts';
import { until } from '../process.ts';

/** The number of records with which `createMirroredTopic` begins. */
export const MIRRORED_RECORDS = 5;

/** The source may have more brokers than the target. */
const ACCEPT = ['--accept', 'DURABILITY_REDUCED'];

/** @param target The cluster that gets the link. */
export async function startMilenaSource(target: OperatedCluster, { brokers = 1 } = {}) {
  const set = ['offsets.topic.replication.factor=1', 'offsets.topic.num.partitions=1'];
  const cluster = await startCluster({ controllers: 1, brokers, gateways: 1, set, readyWithinMs: 2 * WITHIN_MS });
  const source = new OperatedCluster(cluster);

  /** Waits until partition 0 of a mirror topic ends at `endOffset`. */
  const untilMirrored = (topic: string, endOffset: number) =>
    until(`the mirror of ${topic} to end at ${endOffset}`, WITHIN_MS, async () => {
      const request = { parent: 'mirrorLinks/prod' };
      const { mirrorPartitions = [] } = await target.call('MirrorService/ListMirrorPartitions', request);
      return mirrorPartitions.find((each) => each.topic === `topics/${topic}`)?.endOffset === `${endOffset}`;
    });

  return {
    source,
    untilMirrored,
    createLink: (...options: string[]) =>
      target.milena([
        'mirror',
        'create',
        'prod',
        '--source',
        cluster.bootstrap,
        '--topics',
        '.*',
        ...ACCEPT,
        ...options,
      ]),
    /** Creates a source topic with a replica on every broker, and waits until the link has mirrored its records. */
    async createMirroredTopic(topic: string, partitions = 1) {
      const configs = { 'unclean.leader.election.enable': 'true', 'min.insync.replicas': '1' };
      await source.createTopic(topic, Array<number[]>(partitions).fill(cluster.ids('broker')), configs);
      await source.produce(topic, MIRRORED_RECORDS);
      await untilMirrored(topic, MIRRORED_RECORDS);
    },
    /** Mirrors `count` more records of partition 0, which the source then loses in an unclean election. Needs two brokers. */
    async loseRecords(topic: string, count: number) {
      await cluster.inEveryIsr(topic, 2, WITHIN_MS);
      await source.stop(2);
      await source.produce(topic, count);
      await untilMirrored(topic, MIRRORED_RECORDS + count);
      await source.stop(1);
      await source.start(2);
      await until('the unclean election', WITHIN_MS, async () => {
        const { partitions } = await source.call('TopicService/ListPartitions', { parent: `topics/${topic}` });
        return partitions![0]!.leaderId === 2;
      });
      await source.start(1);
    },
    stop: () => cluster.stop(),
  };
}
