// MirrorMaker 2 as the benchmark configures it, with the JVM options of Kafka's start script.
import { join } from 'node:path';
import { startMirrorMaker } from '../../conformance/harness/clients/mirror-maker.ts';
import { temporaryDirectory } from '../../conformance/harness/temporary-directory.ts';

const JAVA_OPTIONS = ['-Xms256M', '-Xmx2G', '-XX:+UseG1GC', '-XX:MaxGCPauseMillis=20'];
const INTERNAL_TOPICS = ['config.storage', 'offset.storage', 'status.storage', 'offset-syncs.topic'];

/** Starts to copy a topic under its own name. `source` and `target` are bootstrap servers. */
export function startCopying({
  source,
  target,
  topic,
  compression,
}: Record<'source' | 'target' | 'topic' | 'compression', string>) {
  const directory = temporaryDirectory('mirror-maker');
  const properties = {
    clusters: 'source,target',
    'source.bootstrap.servers': source,
    'target.bootstrap.servers': target,
    'source->target.enabled': 'true',
    'source->target.topics': topic,
    'replication.policy.class': 'org.apache.kafka.connect.mirror.IdentityReplicationPolicy',
    'replication.factor': '1',
    ...Object.fromEntries(INTERNAL_TOPICS.map((name) => [`${name}.replication.factor`, '1'])),
    // Only the records are compared, so MirrorMaker does nothing else.
    'emit.heartbeats.enabled': 'false',
    'emit.checkpoints.enabled': 'false',
    'sync.topic.acls.enabled': 'false',
    // Tuned for throughput. With the defaults it would store the records uncompressed, in batches of 16 KiB.
    'target.producer.compression.type': compression,
    'target.producer.batch.size': '262144',
    'target.producer.linger.ms': '20',
    // The benchmark suspends the process while it writes a backlog.
    'target.session.timeout.ms': '60000',
  };
  const { pid, kill } = startMirrorMaker({
    file: join(directory, 'mm2.properties'),
    properties,
    javaOptions: JAVA_OPTIONS,
  });
  return {
    pid,
    pause: () => process.kill(pid, 'SIGSTOP'),
    resume: () => process.kill(pid, 'SIGCONT'),
    async stop() {
      await kill();
    },
  };
}
