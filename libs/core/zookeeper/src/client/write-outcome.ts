import { ByteReader } from '@milena/bytes';
import type { Operation } from '../protocol/operation';
import { errorOf, type ZookeeperError } from '../protocol/zookeeper-error';
import { readReplyHeader } from './reply-reader';

/** The zxid in the reply to a write, and the error if the write failed. */
interface WriteOutcome {
  readonly zxid: number;
  readonly error: ZookeeperError | undefined;
}

/** Reads the outcome of a write from its reply packet. A failed multi has the error of its failed step. Throws MalformedInput. */
export function readWriteOutcome(operation: Operation, reply: Buffer): WriteOutcome {
  const reader = new ByteReader(reply);
  const header = readReplyHeader(reader);
  let { error } = header;
  // Every result of a failed multi has type -1, and those before the failed step have code 0.
  while (error === 0 && operation === 'multi' && reader.int32() === -1 && !reader.boolean()) {
    reader.int32();
    error = reader.int32();
  }
  return { zxid: header.zxid, error: error === 0 ? undefined : errorOf(error) };
}
