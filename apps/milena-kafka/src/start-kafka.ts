import type { Kafka } from './api/kafka';
import type { KafkaOptions } from './api/options';
import { ControlClient } from './control/control-client';
import type { ServerAddress } from './control/json-lines';
import { openKafka } from './handle/open-kafka';
import { SHARED_SERVER, startServerThread } from './handle/server-thread';

/**
 * Starts a Kafka cluster; resolves when its topics can be written and its groups joined. It runs in the server of the runner's
 * global set-up if there is one, else in a thread of its own, and ends with this process if nobody stops it.
 */
export async function startKafka(options: KafkaOptions = {}): Promise<Kafka> {
  const shared = process.env[SHARED_SERVER];
  const thread = shared === undefined ? await startServerThread() : undefined;
  const client = new ControlClient(thread?.address ?? (JSON.parse(shared ?? '') as ServerAddress));
  async function end(): Promise<void> {
    client.close('this Kafka was stopped');
    await thread?.stop();
  }
  try {
    return await openKafka(client, options, end);
  } catch (error) {
    await end();
    throw error;
  }
}

/** Starts one server for all calls of `startKafka` in this process and those it starts; resolves to what stops it. */
export async function shareServer(): Promise<() => Promise<void>> {
  const { address, stop } = await startServerThread();
  process.env[SHARED_SERVER] = JSON.stringify(address);
  return async () => {
    delete process.env[SHARED_SERVER];
    await stop();
  };
}
