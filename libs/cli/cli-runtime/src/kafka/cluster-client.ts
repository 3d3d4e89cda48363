import { responseResult, type KafkaClient as Client, type ResponseError } from '@milena/kafka-client';
import { describeCluster, type ResponseOf } from '@milena/kafka-protocol';
import type { Endpoint } from '@milena/model';
import { CommandFailure } from '../command-failure';
import type { CommandConfig } from './client-security';
import { createKafkaClient, whenOpened, type KafkaClient } from './kafka-client';
import { throwOnError, valueOrThrow } from './kafka-failure';

/** A broker in a DescribeCluster response. */
export type ClusterBroker = ResponseOf<typeof describeCluster>['brokers'][number];

/** Connects to the first reachable bootstrap server, calls `run`, then closes all connections. */
export async function withCluster<Value>(
  options: CommandConfig & { readonly bootstrapServer: string },
  run: (cluster: ClusterClient) => Promise<Value>,
): Promise<Value> {
  const client = createKafkaClient(options);
  try {
    const first = await client.connectToBootstrapServer();
    return await run(new ClusterClient(client, await whenOpened(client.pool.connection(first))));
  } finally {
    client.close();
  }
}

/** The Kafka client as admin commands use it: a failure throws a CommandFailure. */
export class ClusterClient {
  #brokers: Promise<readonly ClusterBroker[]> | undefined;

  constructor(
    readonly client: Client,
    /** Connection to the first reachable bootstrap server, for requests that any broker can handle. */
    readonly any: KafkaClient,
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
  async broker(id: number): Promise<KafkaClient> {
    const found = (await this.brokers()).find(({ brokerId, isFenced }) => brokerId === id && !isFenced);
    if (found !== undefined) return this.connect(found);
    throw new CommandFailure(
      3,
      `broker ${id}: there is no such live broker; run milena broker list to see the brokers`,
    );
  }

  /** Returns the connection to an address. Throws a CommandFailure if it cannot be opened. */
  connect(endpoint: Endpoint): Promise<KafkaClient> {
    return whenOpened(this.client.pool.connection(endpoint));
  }

  /** Repeats a request while its response has a retriable error. Throws a CommandFailure for other errors. */
  async retry<Response extends ResponseError>(subject: string, send: () => Promise<Response>): Promise<Response> {
    return valueOrThrow(subject, await this.client.retry(async () => responseResult(await send())));
  }

  /**
   * Sends a request to a group's coordinator, retrying on retriable errors. Throws a CommandFailure for other errors.
   */
  async callCoordinator<Response extends ResponseError>(
    groupId: string,
    send: (coordinator: KafkaClient) => Promise<Response>,
  ): Promise<Response & { readonly coordinatorId: number }> {
    const result = await this.client.callCoordinator(groupId, async ({ nodeId, endpoint }) => {
      const response = await send(await this.connect(endpoint));
      return responseResult({ ...response, coordinatorId: nodeId });
    });
    return valueOrThrow(`group ${groupId}`, result);
  }
}
