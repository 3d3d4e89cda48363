import type { Kafka, KafkaWithSchemaRegistry } from './api/kafka';
import type { KafkaOptions, WithSchemaRegistry } from './api/options';
import { hasTestFailed } from './handle/has-test-failed';
import type { OpenKafka } from './handle/open-kafka';
import { startKafka } from './start-kafka';

/** The lifecycle hooks of a test runner. */
export type Hooks = Readonly<
  Record<'beforeAll' | 'beforeEach' | 'afterEach' | 'afterAll', (hook: () => Promise<void>) => unknown>
>;

/** Provides a cluster with a schema registry for the tests of a file or `describe` block, and resets both after each. */
export function useKafka(options: KafkaOptions & WithSchemaRegistry, hooks?: Hooks): KafkaWithSchemaRegistry;
/**
 * Provides a cluster for the tests of a file or `describe` block: it is started before the first test, reset after each
 * test and stopped after the last. `hooks` defaults to the global hooks, as defined by Jest.
 */
export function useKafka(options?: KafkaOptions, hooks?: Hooks): Kafka;
export function useKafka(options: KafkaOptions = {}, hooks: Hooks = globalThis as unknown as Hooks): Kafka {
  if (typeof hooks.beforeAll !== 'function')
    throw new Error('there is no global beforeAll: import useKafka from milena-kafka/vitest or milena-kafka/node-test');
  let kafka: OpenKafka | undefined;
  // Number of running tests: more than one with nested or concurrent tests.
  let running = 0;
  hooks.beforeAll(async () => {
    kafka = (await startKafka(options)) as OpenKafka;
    // A test can still fail after our `afterEach`, which would lose a seed that only the report has.
    if (options.chaos === true)
      console.log(`milena-kafka: MILENA_KAFKA_CHAOS_SEED=${(await kafka.chaos.report()).seed}`);
  });
  hooks.beforeEach(async () => {
    // The previous test's consumers may have been disconnected by a hook that ran after our `afterEach`.
    if ((running += 1) === 1) await kafka?.finishReset();
  });
  // The hook declares no parameter: Jest would wait for it to be called, and Vitest would read fixture names from it.
  hooks.afterEach(async function () {
    // eslint-disable-next-line prefer-rest-params
    const hasFailed = hasTestFailed(arguments[0] as Parameters<typeof hasTestFailed>[0]);
    const report = options.chaos ? await kafka?.chaos.report() : undefined;
    if (report !== undefined && hasFailed) console.error(report.text);
    running = Math.max(0, running - 1);
    if (running === 0) await kafka?.reset();
  });
  hooks.afterAll(async () => kafka?.stop());
  return new Proxy({} as Kafka, {
    get(_, name: keyof Kafka) {
      if (kafka === undefined)
        throw new Error(
          `kafka.${String(name)} is not available yet: use it in a test, or in a hook inside a describe block`,
        );
      return kafka[name];
    },
  });
}
