import { inspect } from 'node:util';
import { DEFAULT_TIMEOUT, milliseconds } from '../api/duration';
import type { DecodedMessage, Message, MessagesOptions } from '../api/kafka';
import { presentMessage } from './present-message';
import type { Remote } from './remote';

const SHOWN_MAX = 10;

type Shown = Message<Buffer> | DecodedMessage;

interface WaitOptions extends Pick<MessagesOptions, 'timeout'> {
  readonly until?: number | ((messages: readonly Shown[]) => boolean);
  readonly raw?: boolean;
}

function describeMessages(topic: string, all: readonly Shown[]): string {
  const lines = all
    .slice(-SHOWN_MAX)
    .map((message) => inspect(message, { breakLength: Infinity, depth: 5, compact: true, maxStringLength: 200 }));
  return [`${topic} has ${all.length}`, ...lines].join('\n  ');
}

/**
 * Implements `kafka.messages`. The predicate belongs to the test, so it is evaluated here, each time the server has
 * returned all new records.
 */
export async function waitForMessages(
  remote: Remote,
  topic: string,
  { until, timeout = DEFAULT_TIMEOUT, raw = false }: WaitOptions = {},
): Promise<Shown[]> {
  const all: Shown[] = [];
  const next: number[] = [];
  let leftMs = milliseconds(timeout);
  for (let waitMs = 0; ;) {
    const { messages, decodings, missing, ...read } = await remote('read', { topic, from: next, timeout: waitMs, raw });
    leftMs -= waitMs - read.leftMs;
    for (const [index, message] of messages.entries()) {
      all.push(raw ? message : presentMessage(message, decodings?.[index]));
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
    waitMs = Math.ceil(leftMs);
  }
}
