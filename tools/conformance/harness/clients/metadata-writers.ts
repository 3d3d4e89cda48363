// Admin clients that create, alter and delete topics in sequence, with kafkajs through the brokers and with JSON over
// HTTP through the gateway. They retry retriable errors and record what was acknowledged. Each topic has one writer and
// every value is unique, so the expected final state is known.
import { setTimeout as delay } from 'node:timers/promises';
import { inspect } from 'node:util';
import kafkajs from 'kafkajs';
import { adminCallers, AdminError } from './admin-callers.ts';
import { kafkajsSecurity } from '../secured/client-security.ts';
import type { MetadataRecordLine } from './cli-outputs.ts';

const { ConfigResourceTypes, Kafka, logLevel } = kafkajs;
const triesMax = 200;
const pauseMs = 50;

/** Every broker has each topic, so that a topic has a leader while one of them is restarted. */
const replicas = 3;

/**
 * Errors that are expected while nodes restart, and are retried. After a timeout or a lost connection the outcome of a
 * write is unknown; NOT_CONTROLLER and refused connections mean that it had no effect. LEADER_NOT_AVAILABLE comes from
 * kafkajs' own metadata refresh, which requires a leader for every topic it wrote to.
 */
const retriable =
  /NOT_CONTROLLER|LEADER_NOT_AVAILABLE|REQUEST_TIMED_OUT|BROKER_NOT_AVAILABLE|NETWORK_EXCEPTION|ECONNREFUSED|ECONNRESET|EPIPE|[Cc]onnection (timeout|error)|Closed connection|closed the connection|socket|timed out|Broker not connected|fetch failed|UNAVAILABLE|DEADLINE_EXCEEDED/;
const exists = /TOPIC_ALREADY_EXISTS|already exists/;
const unknown = /UNKNOWN_TOPIC_OR_PARTITION|does not host this topic/;
const invalid = /INVALID_REPLICATION_FACTOR|[Rr]eplication.factor/;

/** An error of kafkajs, of `fetch` or of the admin API. */
interface Failure extends Error {
  type?: string;
  code?: string;
  errors?: unknown[];
}

interface TopicAdmin {
  create(topic: string, value: string, replicationFactor: number): Promise<unknown>;
  alter(topic: string, value: string): Promise<unknown>;
  delete(topic: string): Promise<unknown>;
  connect(): Promise<void>;
  close(): Promise<void>;
}

/** All messages of an error and its causes. */
function detailsOf(thrown: unknown): string {
  if (!(thrown instanceof Error)) return thrown === undefined || thrown === null ? '' : inspect(thrown);
  const error: Failure = thrown;
  const own = `${error.name} ${error.type ?? ''} ${error.code ?? ''} ${error.message}${error instanceof AdminError ? error.details : ''}`;
  return [own, ...(error.errors ?? []).map(detailsOf), detailsOf(error.cause)].join(' ');
}

function kafkaAdmin(bootstrap: string): TopicAdmin {
  const kafka = new Kafka({
    ...kafkajsSecurity(),
    clientId: 'writer',
    brokers: bootstrap.split(','),
    logLevel: logLevel.NOTHING,
    connectionTimeout: 2_000,
    requestTimeout: 10_000,
    retry: { retries: 1, initialRetryTime: 50 },
  });
  const admin = kafka.admin();
  const topicEntry = (topic: string, value: string, replicationFactor: number) => ({
    topics: [{ topic, numPartitions: 1, replicationFactor, configEntries: [{ name: 'retention.ms', value }] }],
    waitForLeaders: false,
  });
  return {
    async create(topic: string, value: string, replicationFactor: number) {
      // kafkajs returns false for TOPIC_ALREADY_EXISTS
      if (!(await admin.createTopics(topicEntry(topic, value, replicationFactor))))
        throw new Error('TOPIC_ALREADY_EXISTS');
    },
    alter: (name: string, value: string) =>
      admin.alterConfigs({
        validateOnly: false,
        resources: [{ type: ConfigResourceTypes.TOPIC, name, configEntries: [{ name: 'retention.ms', value }] }],
      }),
    delete: (topic: string) => admin.deleteTopics({ topics: [topic], timeout: 10_000 }),
    connect: () => admin.connect(),
    close: () => admin.disconnect().catch(() => {}),
  };
}

function gatewayAdmin(http: string): TopicAdmin {
  const call = adminCallers['JSON over HTTP']({ http });
  const named = (topic: string) => `topics/${topic}`;
  return {
    create: (topic: string, value: string, replicationFactor: number) =>
      call('TopicService/CreateTopic', {
        topic: {
          name: named(topic),
          partitionCount: 1,
          replicationFactor,
          configs: { 'retention.ms': value },
        },
      }),
    alter: (topic: string, value: string) =>
      call('TopicService/UpdateTopicConfigs', {
        name: named(topic),
        alterations: [{ key: 'retention.ms', operation: 'OPERATION_SET', value }],
      }),
    delete: (topic: string) => call('TopicService/DeleteTopic', { name: named(topic) }),
    connect: () => Promise.resolve(),
    close: () => Promise.resolve(),
  };
}

/** Writes topics in sequence, and records what the cluster has acknowledged. */
export class MetadataWriter {
  readonly name: string;
  readonly admin: TopicAdmin;
  /** Topics that must be there, with their `retention.ms`. */
  present = new Map<string, string>();
  /** Topics that must not exist, because they were deleted or their creation was rejected. */
  absent = new Set<string>();
  /** Topics whose last operation has an unknown outcome, so they may or may not exist. */
  unsure = new Set<string>();
  failures: string[] = [];
  /** The errors that caused retries, with counts. */
  retries = new Map<string, number>();
  /** The longest wait for one response, in milliseconds. */
  slowestMs = 0;
  acknowledged = 0;
  #serial = 0;
  #isRunning = true;

  constructor(name: string, admin: TopicAdmin) {
    this.name = name;
    this.admin = admin;
  }

  async run() {
    await this.admin.connect();
    while (this.#isRunning) await this.#life(this.#serial++);
    await this.admin.close();
  }

  stop() {
    this.#isRunning = false;
  }

  /** Creates and alters one topic, and deletes every second one. Every fifth time, also tries an invalid creation. */
  async #life(serial: number) {
    const topic = `${this.name}-${serial}`;
    const value = (step: number) => `${3_600_000 + serial * 10 + step}`;
    if (serial % 5 === 4) await this.#expectRejection(`${topic}-rejected`, value(0));
    if (!(await this.#insist(topic, exists, () => this.admin.create(topic, value(0), replicas)))) return;
    this.present.set(topic, value(0));
    if (!(await this.#insist(topic, undefined, () => this.admin.alter(topic, value(1))))) return;
    this.present.set(topic, value(1));
    if (serial % 2 === 0 || !(await this.#insist(topic, unknown, () => this.admin.delete(topic)))) return;
    this.present.delete(topic);
    this.absent.add(topic);
  }

  /**
   * Retries until the operation succeeds. `done` matches the error of a retry whose earlier attempt had taken effect.
   */
  async #insist(topic: string, done: RegExp | undefined, operation: () => Promise<unknown>) {
    for (let tries = 0; tries < triesMax; tries += 1) {
      const startedMs = performance.now();
      try {
        await operation().finally(() => (this.slowestMs = Math.max(this.slowestMs, performance.now() - startedMs)));
        this.acknowledged += 1;
        return true;
      } catch (error) {
        const text = detailsOf(error);
        if (tries > 0 && done?.test(text)) return true;
        const code = retriable.exec(text)?.[0];
        if (code === undefined) {
          this.failures.push(`${topic}: ${text}`);
          break;
        }
        this.retries.set(code, (this.retries.get(code) ?? 0) + 1);
        await delay(pauseMs);
      }
    }
    if (this.failures.length === 0) this.failures.push(`${topic}: not done after ${triesMax} attempts`);
    this.present.delete(topic);
    this.unsure.add(topic);
    return false;
  }

  async #expectRejection(topic: string, value: string) {
    this.absent.add(topic);
    for (let tries = 0; tries < triesMax; tries += 1) {
      const text = await this.admin.create(topic, value, 99).then(() => 'created', detailsOf);
      if (invalid.test(text)) return;
      if (!retriable.test(text)) return void this.failures.push(`${topic} should have been rejected, but: ${text}`);
      await delay(pauseMs);
    }
  }
}

/** Starts a writer of each kind. `stop` ends them and returns their results. */
export function startWriters({ bootstrap, gateway }: { bootstrap: string; gateway: string }) {
  const writers = [
    new MetadataWriter('kafkajs', kafkaAdmin(bootstrap)),
    new MetadataWriter('http', gatewayAdmin(gateway)),
  ];
  const work = Promise.all(writers.map((writer) => writer.run()));
  work.catch(() => {});
  return {
    acknowledged: () => writers.map((writer) => writer.acknowledged),
    async stop() {
      for (const writer of writers) writer.stop();
      await work;
      return writers;
    },
  };
}

/** The acknowledged writes that the `records` of a metadata image contradict. */
export function brokenPromises(writers: readonly MetadataWriter[], records: readonly MetadataRecordLine[]) {
  const topics = new Set(records.filter(({ type }) => type === 'TopicRecord').map(({ name }) => name));
  const retention = new Map(
    records
      .filter(({ type, name }) => type === 'ConfigRecord' && name === 'retention.ms')
      .map(({ resourceName, value }) => [resourceName, value]),
  );
  const broken = [];
  for (const { present, absent } of writers) {
    for (const [topic, value] of present)
      if (!topics.has(topic)) broken.push(`${topic} was acknowledged and is gone`);
      else if (retention.get(topic) !== value) broken.push(`${topic} has ${retention.get(topic)}, not ${value}`);
    for (const topic of absent) if (topics.has(topic)) broken.push(`${topic} was deleted or rejected and is there`);
  }
  return broken;
}
