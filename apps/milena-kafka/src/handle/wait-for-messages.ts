import { inspect } from 'node:util';
import { DEFAULT_TIMEOUT, milliseconds } from '../api/duration';
import type { Message, MessagesOptions } from '../api/kafka';
import type { Remote } from './remote';

const SHOWN_MAX = 10;

type Body = Buffer | string;

function asText({ key, value, headers, ...place }: Message<Buffer>): Message {
  const text = (bytes: Buffer | null): string | null => bytes?.toString() ?? null;
  const texts = Object.entries(headers).map(([name, bytes]) => [name, text(bytes)] as const);
  return { ...place, key: text(key), value: text(value), headers: Object.fromEntries(texts) };
}

function describeMessages(topic: string, all: readonly Message<Body>[]): string {
  const lines = all
    .slice(-SHOWN_MAX)
    .map((message) => inspect(message, { breakLength: Infinity, maxStringLength: 200 }));
  return [`${topic} has ${all.length}`, ...lines].join('\n  ');
}

/**
 * Implements `kafka.messages`. The predicate belongs to the test, so it is evaluated here, each time the server has
 * returned all new records.
 */
export async function waitForMessages(
  remote: Remote,
  topic: string,
  { until, timeout = DEFAULT_TIMEOUT, raw = false }: MessagesOptions<Body> & { readonly raw?: boolean } = {},
): Promise<Message<Body>[]> {
  const all: Message<Body>[] = [];
  const next: number[] = [];
  let leftMs = milliseconds(timeout);
  for (let waitMs = 0; ;) {
    const { messages, missing, ...read } = await remote('read', topic, { next, leftMs: waitMs });
    leftMs -= waitMs - read.leftMs;
    for (const message of messages) {
      all.push(raw ? message : asText(message));
      next[message.partition] = message.offset + 1;
    }
    waitMs = 0;
    if (read.hasMore) continue;
    all.sort((left, right) => left.partition - right.partition);
    if (until === undefined && missing !== undefined) throw new Error(missing);
    if (typeof until === 'function' ? until(all) : all.length >= (until ?? 0)) return all;
    if (leftMs <= 0) {
      const wanted = typeof until === 'function' ? `messages that satisfy ${String(until)}` : `${until} messages`;
      throw new Error(`waited ${milliseconds(timeout)} ms for ${wanted}; ${missing ?? describeMessages(topic, all)}`);
    }
    waitMs = leftMs;
  }
}
