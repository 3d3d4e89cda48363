import type { Kafka } from './api/kafka';
import type { KafkaOptions } from './api/options';
import type { OpenKafka } from './handle/open-kafka';
import { startKafka } from './start-kafka';

/** The hooks of a test runner. */
export type Hooks = Readonly<
  Record<'beforeAll' | 'beforeEach' | 'afterEach' | 'afterAll', (hook: () => Promise<void>) => unknown>
>;

/**
 * A cluster for the tests of a file or block: started before them, reset after each, stopped at the end. The hooks are the
 * global ones, as Jest has them, unless others are given.
 */
export function useKafka(options: KafkaOptions = {}, hooks: Hooks = globalThis as unknown as Hooks): Kafka {
  if (typeof hooks.beforeAll !== 'function')
    throw new Error('there is no global beforeAll: import useKafka from milena-kafka/vitest or milena-kafka/node-test');
  let kafka: OpenKafka | undefined;
  // More than one where a test has tests in it, or they run side by side.
  let running = 0;
  hooks.beforeAll(async () => void (kafka = (await startKafka(options)) as OpenKafka));
  hooks.beforeEach(async () => {
    // The consumers of the test before may have been disconnected by a hook that came after ours.
    if ((running += 1) === 1) await kafka?.finishReset();
  });
  hooks.afterEach(async () => {
    running = Math.max(0, running - 1);
    if (running === 0) await kafka?.reset();
  });
  hooks.afterAll(async () => kafka?.stop());
  return new Proxy({} as Kafka, {
    get(_, name: keyof Kafka) {
      if (kafka === undefined)
        throw new Error(
          `kafka.${String(name)} is not there yet: use it in a test, or in a hook inside of a describe block`,
        );
      return kafka[name];
    },
  });
}
