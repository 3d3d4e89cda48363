// One of the two brokers under comparison. Sends requests through raw-client and records the responses.
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { rawClient } from '../../prerequisites.ts';
import { comparable } from './comparable.ts';
import type { KmsgResponse } from './kmsg-responses.ts';

declare global {
  interface JSON {
    /** Node 24 has this function, but TypeScript's libraries do not declare it yet. */
    rawJSON(text: string): unknown;
  }
}

const responseTimeoutMs = 10_000;

/** Lets a request have 64-bit values as bigints. */
const writeBigInt = (_key: string, value: unknown) => (typeof value === 'bigint' ? JSON.rawJSON(String(value)) : value);

/** Reads an integer beyond 2^53 as its digits, so that rounding hides no difference. */
function readLargeInteger(_key: string, value: unknown, { source }: { source?: string } = {}) {
  return Number.isInteger(value) && !Number.isSafeInteger(value) ? source : value;
}

export class RecordingKafkaClient {
  readonly address: string;
  readonly run: string;
  /** The responses to compare, by request name. */
  responses = new Map<string, unknown>();
  #client;
  #lines;
  #complaint = '';
  #members = new Map<string, string>();

  /** `run` is a suffix that separates this run's names from those of earlier runs on the same broker. */
  constructor(address: string, run: string) {
    this.address = address;
    this.run = run;
    this.#client = spawn(rawClient(), [address], { stdio: ['pipe', 'pipe', 'pipe'] });
    this.#client.stdin.on('error', () => {}); // the process exited; its stderr has the reason
    this.#client.stderr.on('data', (chunk: Buffer) => (this.#complaint += chunk));
    this.#lines = createInterface({ input: this.#client.stdout })[Symbol.asyncIterator]();
  }

  /** A topic, group or member name that is unique to this run. */
  named(name: string) {
    return `${name}-${this.run}`;
  }

  /** Sends one request and gives the response with kmsg's field names, or `{ failure }` when none came. */
  async request<Api extends string>(
    api: Api,
    version: number,
    body: object = {},
    { timeoutMs = responseTimeoutMs } = {},
  ): Promise<KmsgResponse<Api>> {
    this.#client.stdin.write(`${JSON.stringify({ api, version, body, timeoutMs }, writeBigInt)}\n`);
    const { value, done } = await this.#lines.next();
    if (done) throw new Error(`${api} version ${version}: ${this.#complaint.trim()}`);
    return JSON.parse(value, readLargeInteger);
  }

  /** Sends a request and records the response under the name `title` for the comparison. */
  async compare<Api extends string>(title: string, api: Api, version: number, body: object) {
    const response = await this.request(api, version, body);
    this.record(title, response);
    return response;
  }

  /** Sends a request and records only the top-level error code. */
  async compareError(title: string, api: string, version: number, body: object) {
    const { ErrorCode, failure } = await this.request(api, version, body);
    this.record(title, failure ?? ErrorCode);
  }

  /** Records any other value that both brokers must agree on. */
  record(title: string, value: unknown) {
    if (this.responses.has(title)) throw new Error(`two requests are named '${title}'`);
    this.responses.set(title, comparable(value, { run: this.run, members: this.#members }));
  }

  close() {
    this.#client.stdin.end();
  }
}
