import {
  endpointText,
  failure,
  success,
  topicPartitionName,
  type Endpoint,
  type Result,
  type TopicPartition,
} from '@milena/model';
import { pause } from '@milena/platform';
import { CANCELLED, whileListening } from '../cancellation';
import type { BrokerConnection } from '../cluster/broker-connection';
import type { Lane } from '../cluster/connection-pool';
import type { KafkaClient } from '../kafka-client';
import { responseResult, type ResponseError } from '../response-result';

/** The part of a request for one partition, with the leader epoch of the client's metadata. */
export type Routed<Request> = Request & { readonly leaderEpoch: number };

interface LeaderBatcherOptions<Request, Response> {
  readonly lane: Lane;
  /** Maximum number of partitions in one request. */
  readonly partitionsMax: number;
  /** Cancels all calls, and closes the connections that have a request in flight. */
  readonly signal: AbortSignal;
  /** Sends one request for all these partitions, and returns the parts of the response. */
  readonly send: (
    connection: BrokerConnection,
    requests: readonly Routed<Request>[],
  ) => Promise<Result<readonly (Response & TopicPartition)[]>>;
}

interface Call<Request, Response> {
  readonly request: Routed<Request>;
  readonly settle: (response: Result<Response>) => Promise<void>;
}

/**
 * Combines concurrent calls for single partitions into one request per leader. Each leader has its own queue, and each
 * call its own retries, so an offline partition or a hung broker holds up no other.
 */
export class LeaderBatcher<Request extends TopicPartition, Response extends ResponseError> {
  /** The calls that wait for the next request, by the leader's address. */
  readonly #queues = new Map<string, Call<Request, Response>[]>();

  constructor(
    private readonly client: KafkaClient,
    private readonly options: LeaderBatcherOptions<Request, Response>,
  ) {}

  /**
   * Sends `request` to the partition's leader, with retries, and returns what `handle` makes of the response. The next
   * request to that leader waits for `handle`: that is backpressure, and it keeps a busy partition from missing a Fetch
   * request that then waits for the idle ones.
   */
  call<T>(request: Request, handle: (response: Response) => T | Promise<T>): Promise<Result<T>> {
    const { metadata } = this.client;
    const attempt = async (): Promise<Result<T>> => {
      const leader = await metadata.leader(request);
      if (!leader.ok) return leader;
      const result = await new Promise<Result<T>>((resolve, reject) => {
        const handled = async (response: Result<Response>) =>
          response.ok ? success(await handle(response.value)) : response;
        this.#enqueue(leader.value.endpoint, {
          request: { ...request, leaderEpoch: leader.value.epoch },
          settle: (response) => handled(response).then(resolve, reject),
        });
      });
      if (!result.ok) metadata.invalidate(request);
      return result;
    };
    return this.client.retry(attempt, { signal: this.options.signal });
  }

  #enqueue(leader: Endpoint, call: Call<Request, Response>): void {
    const queue = this.#queues.get(endpointText(leader));
    if (queue === undefined) void this.#drain(leader, [call]);
    else queue.push(call);
  }

  async #drain(leader: Endpoint, queue: Call<Request, Response>[]): Promise<void> {
    const { signal, partitionsMax } = this.options;
    this.#queues.set(endpointText(leader), queue);
    while (queue.length > 0) {
      await pause(this.client.options.platform.timers, 0, signal);
      // A request may list a partition only once.
      const calls = new Map<string, Call<Request, Response>>();
      for (const call of queue.splice(0)) {
        const name = topicPartitionName(call.request);
        if (calls.has(name) || calls.size === partitionsMax) queue.push(call);
        else calls.set(name, call);
      }
      const responseOf = await this.#send(leader, [...calls.values()]);
      for (const [name, { settle }] of calls) await settle(signal.aborted ? CANCELLED : responseOf(name));
    }
    this.#queues.delete(endpointText(leader));
  }

  async #send(
    leader: Endpoint,
    calls: readonly Call<Request, Response>[],
  ): Promise<(name: string) => Result<Response>> {
    const { lane, signal, send } = this.options;
    if (signal.aborted) return () => CANCELLED;
    const requests = calls.map(({ request }) => request);
    const response = await this.client.withBroker(leader, lane, (connection) =>
      whileListening(
        signal,
        () => connection.close(),
        () => send(connection, requests),
      ),
    );
    if (!response.ok) return () => response;
    const parts = new Map(response.value.map((part) => [topicPartitionName(part), part]));
    return (name) => {
      const part = parts.get(name);
      return part === undefined ? failure('UNKNOWN_SERVER_ERROR', `the response lacks ${name}`) : responseResult(part);
    };
  }
}
