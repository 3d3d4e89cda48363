// A consumer group member that uses unmodified @platformatic/kafka. Prints one JSON line per assignment and per record,
// and leaves the group on SIGTERM. The client reports an error when it loses the group or its heartbeats stall, which
// can happen when a coordinator dies. The member then restarts consumption, as an application would.
// node platformatic-member.ts <bootstrap> <topic> <group>
import { setTimeout as delay } from 'node:timers/promises';
import { Consumer, stringDeserializers, type MessagesStream } from '@platformatic/kafka';
import { platformaticSecurity } from '../secured/client-security.ts';
import type { MemberLine } from './group-member.ts';

const [bootstrap = '', topic = '', groupId = ''] = process.argv.slice(2);
const print = (line: MemberLine) => process.stdout.write(`${JSON.stringify(line)}\n`);
type Stream = MessagesStream<string, string, string, string>;

let consumer: Consumer<string, string, string, string> | undefined;
let isLeaving = false;

async function leave() {
  isLeaving = true;
  await consumer?.close(true);
  process.exit(0);
}

process.once('SIGTERM', () => void leave());

async function consume() {
  consumer = new Consumer({
    ...platformaticSecurity(),
    groupId,
    clientId: 'platformatic',
    bootstrapBrokers: bootstrap.split(','),
    deserializers: stringDeserializers,
    sessionTimeout: 10_000,
    rebalanceTimeout: 10_000,
    heartbeatInterval: 500,
    autocommit: 300,
    retries: 20,
    retryDelay: 200,
    timeout: 5_000,
    maxWaitTime: 200,
  });
  consumer.on('consumer:group:join', ({ assignments }) =>
    print({ assigned: assignments?.find((each) => each.topic === topic)?.partitions ?? [] }),
  );
  const failed = new Promise((_, reject) => {
    // The client reports a failed rejoin only as an `error` event. Unhandled, it ends the process.
    consumer?.on('error', reject);
    consumer?.once('consumer:heartbeat:stalled', ({ lastError }) => {
      reject(new Error('heartbeats have stalled', { cause: lastError }));
    });
  });
  // Avoids an unhandled rejection while the consumer joins the group.
  failed.catch(() => undefined);
  // The stream of a consumer that was closed while it joined fails before a promise could deliver it. Only the callback
  // comes early enough to add a listener.
  const stream = await new Promise<Stream>((resolve, reject) => {
    consumer?.consume({ topics: [topic], mode: 'committed', fallbackMode: 'earliest' }, (error, created) => {
      if (error) reject(error);
      else resolve(created!.on('error', reject));
    });
  });
  await Promise.race([failed, printAll(stream)]);
}

async function printAll(stream: Stream) {
  for await (const { partition, offset, value } of stream) print({ partition, offset: Number(offset), value });
}

while (!isLeaving) {
  try {
    await consume();
  } catch (error) {
    if (isLeaving) break;
    console.error(error);
    // LeaveGroup may hang if the coordinator is down. The session then expires instead.
    const closed = consumer?.close(true).catch((failure) => console.error(failure));
    await Promise.race([closed, delay(2_000)]);
    await delay(200);
  }
}
