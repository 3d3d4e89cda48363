import type { Kafka } from './api/kafka';
import type { KafkaOptions } from './api/options';
import { startKafka } from './start-kafka';

/** The hooks of a test runner. */
export type Hooks = Readonly<Record<'beforeAll' | 'afterEach' | 'afterAll', (hook: () => Promise<void>) => unknown>>;

/**
 * A cluster for the tests of a file or block: started before them, reset after each, stopped at the end. The hooks are the
 * global ones, as Jest has them, unless others are given.
 */
export function useKafka(options: KafkaOptions = {}, hooks: Hooks = globalThis as unknown as Hooks): Kafka {
  if (typeof hooks.beforeAll !== 'function')
    throw new Error('there is no global beforeAll: import useKafka from milena-kafka/vitest or milena-kafka/node-test');
  let kafka: Kafka | undefined;
  hooks.beforeAll(async () => void (kafka = await startKafka(options)));
  hooks.afterEach(async () => kafka?.reset());
  hooks.afterAll(async () => kafka?.stop());
  return new Proxy({} as Kafka, {
    get(_, name: keyof Kafka) {
      if (kafka === undefined)
        throw new Error(`kafka.${String(name)} is there in tests and hooks, not while they are declared`);
      return kafka[name];
    },
  });
}
