import type { ConfigProblem } from '../config-value';
import { tieredRetentionError } from '../tiered-topic-rules';
import { resolveTopicConfig } from '../topic-config';
import { withoutDynamicConfigs, type ServerConfig } from '../typed-config';

/** The keys that set the default retention time. The first one that has a value applies. */
const RETENTION_KEYS = ['log.retention.ms', 'log.retention.minutes', 'log.retention.hours'] as const;

/** Finds values that are valid alone but not together with other keys. Kafka does not start with them either. */
export function crossKeyProblems(config: ServerConfig): readonly ConfigProblem[] {
  const problems: ConfigProblem[] = [];
  const initial = withoutDynamicConfigs(config);
  const retentionKey = RETENTION_KEYS.find((key) => initial.number(key) !== undefined);
  if (retentionKey !== undefined && initial.number(retentionKey) === 0) {
    const message = 'must be 1 or more, or -1 for no limit: 0 would delete all records';
    problems.push({ origin: config.origin(retentionKey), key: retentionKey, message });
  }
  const lagKey = 'replica.lag.time.max.ms';
  const waitKey = 'replica.fetch.wait.max.ms';
  if (config.number(waitKey) > config.number(lagKey)) {
    const message = `must be at least ${waitKey} (${config.text(waitKey)}), or followers leave the ISR while they wait`;
    problems.push({ origin: config.origin(config.isGiven(lagKey) ? lagKey : waitKey), key: lagKey, message });
  }
  const tieringKey = 'remote.log.storage.system.enable';
  const tiering = config.boolean(tieringKey) ? tieringProblem(config) : undefined;
  if (tiering !== undefined) problems.push({ origin: config.origin(tieringKey), key: tieringKey, message: tiering });
  return problems;
}

function tieringProblem(config: ServerConfig): string | undefined {
  if (config.isGiven('zookeeper.connect') && config.list('process.roles').join() === 'broker')
    return 'must be false in ZooKeeper mode: tiered storage requires KRaft mode';
  const reason = tieredRetentionError(resolveTopicConfig(new Map(), config));
  return reason && `conflicts with the defaults for topics: ${reason}`;
}
