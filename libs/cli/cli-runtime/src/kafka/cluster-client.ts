import { describeCluster, findCoordinator, type ResponseOf } from '@milena/kafka-protocol';
import { CommandFailure } from '../command-failure';
import { clientSecurity, type ClientSecurity, type CommandConfig } from './client-security';
import { connectToBroker, connectToCluster, type KafkaClient } from './kafka-client';
import { throwOnError } from './kafka-failure';
import { retryOnRetriableError, type ResponseWithErrorCode } from './retry-on-retriable-error';

const GROUP_KEY_TYPE = 0;

/** A broker in a DescribeCluster response. */
export type ClusterBroker = ResponseOf<typeof describeCluster>['brokers'][number];

/** Connects to the first reachable bootstrap server, calls `run`, then closes all connections. */
export async function withCluster<Value>(
  options: CommandConfig & { readonly bootstrapServer: string },
  run: (cluster: ClusterClient) => Promise<Value>,
): Promise<Value> {
  const security = clientSecurity(options);
  const any = await connectToCluster(options.bootstrapServer, undefined, security);
  const cluster = new ClusterClient(any, security);
  try {
    return await run(cluster);
  } finally {
    any.close();
    cluster.close();
  }
}

/** Connections to the brokers of a cluster, opened on demand. */
export class ClusterClient {
  readonly #opened = new Map<number, Promise<KafkaClient>>();
  #brokers: Promise<readonly ClusterBroker[]> | undefined;

  constructor(
    /** Connection to the first reachable bootstrap server, for requests that any broker can handle. */
    readonly any: KafkaClient,
    private readonly security: ClientSecurity,
  ) {}

  /** Returns all brokers, including fenced ones, sorted by id. */
  brokers(): Promise<readonly ClusterBroker[]> {
    this.#brokers ??= this.#describe();
    return this.#brokers;
  }

  async #describe(): Promise<readonly ClusterBroker[]> {
    const body = { includeClusterAuthorizedOperations: false, includeFencedBrokers: true };
    const cluster = await this.any.request(describeCluster, body);
    throwOnError('cluster', cluster.errorCode, cluster.errorMessage);
    return [...cluster.brokers].sort((left, right) => left.brokerId - right.brokerId);
  }

  /**
   * Returns the connection to a broker. Throws a CommandFailure with exit code 3 if the broker is unknown or fenced.
   */
  broker(id: number): Promise<KafkaClient> {
    const opened = this.#opened.get(id) ?? this.#connect(id);
    this.#opened.set(id, opened);
    return opened;
  }

  async #connect(id: number): Promise<KafkaClient> {
    const found = (await this.brokers()).find(({ brokerId, isFenced }) => brokerId === id && !isFenced);
    if (found !== undefined) return connectToBroker({ host: found.host, port: found.port }, undefined, this.security);
    throw new CommandFailure(
      3,
      `broker ${id}: there is no such live broker; run milena broker list to see the brokers`,
    );
  }

  /**
   * Sends a request to a group's coordinator, retrying on retriable errors. Throws a CommandFailure for other errors.
   */
  callCoordinator<Response extends ResponseWithErrorCode>(
    groupId: string,
    send: (coordinator: KafkaClient) => Promise<Response>,
  ): Promise<Response & { readonly coordinatorId: number }> {
    const body = { key: groupId, keyType: GROUP_KEY_TYPE, coordinatorKeys: [groupId] };
    return retryOnRetriableError(`group ${groupId}`, async () => {
      const response = await this.any.request(findCoordinator, body);
      const found = response.coordinators[0] ?? response;
      // Use the FindCoordinator error in place of the response: it is retried or thrown, and never reaches the caller.
      if (found.errorCode !== 0)
        return { ...found, coordinatorId: -1 } as unknown as Response & { coordinatorId: number };
      return { ...(await send(await this.broker(found.nodeId))), coordinatorId: found.nodeId };
    });
  }

  close(): void {
    for (const opened of this.#opened.values())
      opened.then(
        (client) => client.close(),
        () => undefined,
      );
  }
}
