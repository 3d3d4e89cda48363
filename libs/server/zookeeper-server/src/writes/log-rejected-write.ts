import { unlessMalformed } from '@milena/bytes';
import { clipAttribute } from '@milena/platform';
import { readWriteOutcome, type Operation } from '@milena/zookeeper';
import { tryReadRequest } from '../handle-request';
import type { ServerParts } from '../server-parts';

/** A client's write and the controller's reply, as packets without the length prefix. */
interface FinishedWrite {
  readonly client: string;
  readonly operation: Operation;
  readonly packet: Buffer;
  readonly reply: Buffer;
}

/** Logs a write if the controller rejected it because of the configuration. A denial by a znode's ACL is not logged. */
export function logRejectedWrite({ client, operation, packet, reply }: FinishedWrite, parts: ServerParts): void {
  const error = unlessMalformed(() => readWriteOutcome(operation, reply))?.error;
  if (error === 'QuotaExceeded') parts.rejections.log('quota', { client });
  const request = error === 'NoAuth' ? tryReadRequest(operation, packet) : undefined;
  if (request === undefined) return;
  for (const step of request.operation === 'multi' ? request.steps : [request]) {
    if ('path' in step && parts.tree().isKafkaPath(step.path))
      return parts.rejections.log('kafkaPath', { client, path: clipAttribute(step.path) });
  }
}
