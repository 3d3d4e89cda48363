import type { ConfigProblem, ServerConfig } from '@milena/config-schema';
import { parseReachableEndpoint, type Endpoint } from '@milena/model';
import { isZookeeperModeBroker } from './zookeeper-config';

/** A voter in `controller.quorum.voters`. */
export interface StaticVoter {
  readonly id: number;
  readonly endpoint: Endpoint;
}

/**
 * How a node finds the controller quorum. `voters` or `bootstrap` is non-empty, except in ZooKeeper mode, which has no
 * quorum before a migration to KRaft.
 */
export interface QuorumConfig {
  /**
   * `controller.quorum.voters`; empty for a dynamic quorum, whose initial voters are written when storage is formatted.
   */
  readonly voters: readonly StaticVoter[];
  /** `controller.quorum.bootstrap.servers`, else the addresses of the static voters. */
  readonly bootstrap: readonly Endpoint[];
  /** `controller.quorum.auto.join.enable`: a controller that is not a voter adds itself to the voter set. */
  readonly autoJoin: boolean;
  /** `storage.auto.format`; always false for a node that is neither a broker nor a controller. */
  readonly autoFormat: boolean;
  /** `controller.quorum.auto.bootstrap`; always false for a node that is not a controller. */
  readonly autoBootstrap: boolean;
  /** `controller.quorum.auto.bootstrap.brokers`; undefined if it is not set, which differs from an empty list. */
  readonly autoBootstrapBrokers: readonly number[] | undefined;
  /** The `controller.quorum.*` timeouts and size limits. */
  readonly settings: QuorumSettings;
}

/** Timeouts and size limits of the KRaft quorum (`controller.quorum.*`). */
export interface QuorumSettings {
  readonly electionTimeoutMs: number;
  readonly fetchTimeoutMs: number;
  readonly electionBackoffMaxMs: number;
  readonly requestTimeoutMs: number;
  readonly retryBackoffMs: number;
  readonly fetchMaxBytes: number;
  readonly fetchSnapshotMaxBytes: number;
}

/** Reads the `controller.quorum.*` configs, and adds any errors to `problems`. */
export function quorumConfig(server: ServerConfig, problems: ConfigProblem[]): QuorumConfig {
  const voters = staticVoters(server, problems);
  const key = 'controller.quorum.bootstrap.servers';
  const bootstrap: Endpoint[] = [];
  for (const item of server.list(key)) {
    const endpoint = parseReachableEndpoint(item);
    if (endpoint !== undefined) bootstrap.push(endpoint);
    else {
      const message = `must be host:port items (got ${JSON.stringify(item)})`;
      problems.push({ origin: server.origin(key), key, message });
    }
  }
  const hasQuorum = !isZookeeperModeBroker(server);
  if (hasQuorum && !server.isGiven(key) && !server.isGiven('controller.quorum.voters')) {
    const message = 'is required unless controller.quorum.voters is set';
    problems.push({ origin: undefined, key, message });
  }
  return {
    voters,
    bootstrap: bootstrap.length > 0 ? bootstrap : voters.map(({ endpoint }) => endpoint),
    ...automation(server, problems),
    autoBootstrapBrokers: autoBootstrapBrokers(server, problems),
    settings: quorumSettings(server),
  };
}

function automation(
  server: ServerConfig,
  problems: ConfigProblem[],
): Pick<QuorumConfig, 'autoJoin' | 'autoFormat' | 'autoBootstrap'> {
  const roles = server.list('process.roles');
  const isController = roles.includes('controller');
  const autoFormat = server.boolean('storage.auto.format') && (isController || roles.includes('broker'));
  const autoBootstrap = server.boolean('controller.quorum.auto.bootstrap') && isController;
  const report = (key: 'storage.auto.format' | 'controller.quorum.auto.bootstrap', message: string): void =>
    void problems.push({ origin: server.origin(key), key, message });
  if (autoBootstrap && !autoFormat) report('controller.quorum.auto.bootstrap', 'requires storage.auto.format=true');
  if (autoFormat && isZookeeperModeBroker(server)) {
    report('storage.auto.format', 'applies only to KRaft mode; in ZooKeeper mode a broker always formats itself');
  }
  if (autoFormat && isController && server.list('controller.quorum.voters').length > 0) {
    report(
      'storage.auto.format',
      'cannot be combined with controller.quorum.voters on a controller, because a static voter that lost its disk would vote again; use controller.quorum.bootstrap.servers',
    );
  }
  const joinKey = 'controller.quorum.auto.join.enable';
  const autoJoin = server.isGiven(joinKey) ? server.boolean(joinKey) : autoFormat;
  return { autoJoin, autoFormat, autoBootstrap };
}

function autoBootstrapBrokers(server: ServerConfig, problems: ConfigProblem[]): readonly number[] | undefined {
  const key = 'controller.quorum.auto.bootstrap.brokers';
  if (!server.isGiven(key)) return undefined;
  const items = server.list(key);
  for (const item of items.filter((each) => !/^\d{1,10}$/.test(each))) {
    problems.push({ origin: server.origin(key), key, message: `must be node ids (got ${JSON.stringify(item)})` });
  }
  return items.map(Number);
}

function quorumSettings(server: ServerConfig): QuorumSettings {
  return {
    electionTimeoutMs: server.number('controller.quorum.election.timeout.ms'),
    fetchTimeoutMs: server.number('controller.quorum.fetch.timeout.ms'),
    electionBackoffMaxMs: server.number('controller.quorum.election.backoff.max.ms'),
    requestTimeoutMs: server.number('controller.quorum.request.timeout.ms'),
    retryBackoffMs: server.number('controller.quorum.retry.backoff.ms'),
    fetchMaxBytes: server.number('controller.quorum.fetch.max.bytes'),
    fetchSnapshotMaxBytes: server.number('controller.quorum.fetch.snapshot.max.bytes'),
  };
}

function staticVoters(server: ServerConfig, problems: ConfigProblem[]): readonly StaticVoter[] {
  const key = 'controller.quorum.voters';
  const origin = server.origin(key);
  const voters: StaticVoter[] = [];
  for (const item of server.list(key)) {
    const match = /^(\d{1,10})@(.+)$/.exec(item);
    const id = Number(match?.[1]);
    const endpoint = parseReachableEndpoint(match?.[2] ?? '');
    if (match === null || endpoint === undefined) {
      problems.push({ origin, key, message: `must be id@host:port items (got ${JSON.stringify(item)})` });
    } else if (voters.some((voter) => voter.id === id)) {
      problems.push({ origin, key, message: `lists voter ${id} more than once` });
    } else {
      voters.push({ id, endpoint });
    }
  }
  const id = server.number('node.id');
  const isVoter = voters.some((voter) => voter.id === id);
  const isController = server.list('process.roles').includes('controller');
  if (voters.length > 0 && isController !== isVoter) {
    const message = isController
      ? `node.id ${id} has the controller role and must be one of the voters`
      : `node.id ${id} has no controller role and must not be one of the voters`;
    problems.push({ origin, key, message });
  }
  return voters;
}
