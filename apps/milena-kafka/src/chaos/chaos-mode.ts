import { randomInt } from 'node:crypto';
import { fetch, joinFrame, type Frame, type produce, type RequestOf, type ResponseOf } from '@milena/kafka-protocol';
import type { TopicPartition } from '@milena/model';
import { checkIntegerInRange, checkPropertyNames } from '@milena/seed';
import type { ChaosReport } from '../api/faults';
import type { KafkaOptions } from '../api/options';
import type { Cluster } from '../cluster/cluster';
import type { InterceptedRequest, Process } from '../cluster/request-faults';
import { chaosFaultAt, hasChaosFaults, stableClientId, type RequestPlace } from './chaos-schedule';
import { CHAOS_FAULTS } from './inject-chaos-fault';

/** Further clients, topics and groups share one stream, whose faults become rare. */
const STREAMS_PER_API_MAX = 20;
const EVENTS_MAX = 1_000;
const SEED_MAX = 2 ** 32 - 1;
/** Short enough to read and type. */
const RANDOM_SEED_LIMIT = 1_000_000;

interface Stream {
  /** The stable part of the client id. */
  readonly client: string;
  /** Numbers the streams of an API that have the same `client`, in order of their first request. */
  readonly index: number;
  requests: number;
}

/** Returns the seed of the option `chaos`, or undefined if chaos mode is off. Throws if the option is invalid. */
export function chaosSeedOf({ chaos = false }: KafkaOptions): number | undefined {
  if (typeof chaos === 'boolean') return chaos ? randomInt(RANDOM_SEED_LIMIT) : undefined;
  checkPropertyNames(chaos, ['seed'], 'the option chaos');
  checkIntegerInRange('the chaos seed', chaos.seed, [0, SEED_MAX]);
  return chaos.seed ?? randomInt(RANDOM_SEED_LIMIT);
}

/** Injects the faults that a seed selects into the requests of clients, and records them (decision 93). */
export class ChaosMode {
  #isActive = true;
  /** The streams of each API, by client id and topic or group. */
  readonly #streams = new Map<string, Map<string, Stream>>();
  /** The connections that a fault has closed. */
  readonly #closed = new WeakSet<AbortSignal>();
  #events: string[] = [];

  constructor(
    private readonly cluster: Cluster,
    private readonly seed: number,
  ) {}

  /** Returns the response to a request as a FrameHandler does. */
  async intercept(request: InterceptedRequest, process: Process): Promise<Frame | undefined> {
    // The requests that were pipelined behind a lost one are lost too.
    if (this.#closed.has(request.closed)) return undefined;
    // A producer with acks=0 has agreed to lose records, and expects no response.
    if (!this.#isActive || !hasChaosFaults(request.api.name) || request.body['acks'] === 0) return process();
    if (request.api.name !== 'Fetch') return this.#inject(request, writtenPartition(request), process);
    // An idle consumer sends empty fetches at a rate that depends on time, so only those with records count.
    const response = await process();
    const partition = response && fetchedPartition(request, response);
    if (partition === undefined || request.closed.aborted || !this.#isActive) return response;
    return this.#inject(request, partition, () => Promise.resolve(response));
  }

  /** Injects no more faults. Resolves when a restart or a move in progress has ended. */
  async stop(): Promise<void> {
    this.#isActive = false;
    await this.cluster.exclusively(() => undefined);
  }

  /** Starts the seed's faults from their beginning, with an empty report. */
  restart(): void {
    this.#streams.clear();
    this.#events = [];
    this.#isActive = true;
  }

  report(): ChaosReport {
    const { seed } = this;
    const events = [...this.#events];
    const count = `${events.length}${events.length === EVENTS_MAX ? ' or more' : ''} fault${events.length === 1 ? '' : 's'}`;
    const head = `milena-kafka injected ${count} with chaos seed ${seed}. To repeat the run, set MILENA_KAFKA_CHAOS_SEED=${seed}.`;
    return { seed, events, text: [head, ...events.map((event, index) => `  ${index + 1}. ${event}`)].join('\n') };
  }

  #inject(
    request: InterceptedRequest,
    partition: TopicPartition | undefined,
    process: Process,
  ): Promise<Frame | undefined> {
    const { clientId, groups } = request.sender;
    const [group] = groups;
    const subject = partition ? ` for topic ${partition.topic}` : group === undefined ? '' : ` for group ${group}`;
    const from = `of client ${clientId ?? 'without an id'}${subject}`;
    const place = this.#nextPlace(request.api.name, from, stableClientId(clientId ?? ''));
    const drawn = chaosFaultAt(this.seed, place);
    if (drawn === undefined) return process();
    const events = this.#events;
    return CHAOS_FAULTS[drawn.fault]({
      cluster: this.cluster,
      request: {
        ...request,
        close: () => {
          this.#closed.add(request.closed);
          request.close();
        },
      },
      partition,
      strength: drawn.strength,
      process,
      change: (work) => this.#change(work),
      note(text) {
        if (events.length < EVENTS_MAX) events.push(`${place.api} request ${place.ordinal} ${from}: ${text}.`);
      },
    });
  }

  #nextPlace(api: string, from: string, client: string): RequestPlace {
    const streams = this.#streams.get(api) ?? new Map<string, Stream>();
    this.#streams.set(api, streams);
    const key = streams.has(from) || streams.size < STREAMS_PER_API_MAX ? from : '';
    const stream = streams.get(key) ?? {
      client,
      index: [...streams.values()].filter((each) => each.client === client).length,
      requests: 0,
    };
    streams.set(key, stream);
    stream.requests += 1;
    return { api, stream: `${stream.client} ${stream.index}`, ordinal: stream.requests };
  }

  #change(work: () => Promise<unknown>): Promise<void> {
    const { cluster } = this;
    return cluster.exclusively(async () => {
      // A second failure beside a broker that the test has killed would be more than a bad day.
      if (!this.#isActive || cluster.servers.length < cluster.brokers.length) return;
      // Clients change the cluster too: a member may have left, or a topic may be gone. The request then has no fault.
      await work().catch((cause: unknown) => cluster.logger.info('failed to inject a chaos fault', { cause }));
    });
  }
}

function writtenPartition({ api, body, sender }: InterceptedRequest): TopicPartition | undefined {
  if (api.name !== 'Produce') return undefined;
  const [topic] = sender.topics;
  const partition = (body as RequestOf<typeof produce>).topicData[0]?.partitionData[0]?.index;
  return topic === undefined || partition === undefined ? undefined : { topic, partition };
}

function fetchedPartition({ apiVersion, broker }: InterceptedRequest, response: Frame): TopicPartition | undefined {
  const { responses }: ResponseOf<typeof fetch> = fetch.decodeResponse(apiVersion, joinFrame(response)).body;
  for (const { topic, topicId, partitions } of responses) {
    const partition = partitions.find(({ records }) => (records?.length ?? 0) > 0)?.partitionIndex;
    if (partition !== undefined) return { topic: broker.image().topicById(topicId)?.name ?? topic, partition };
  }
  return undefined;
}
