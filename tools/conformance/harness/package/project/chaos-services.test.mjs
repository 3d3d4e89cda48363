// Chaos mode must find each service's bug within 20 seeds, and must pass its corrected version with SEEDS seeds.
import assert from 'node:assert/strict';
import { after, describe, test } from 'node:test';
import { shareServer, startKafka } from 'milena-kafka';
import { SERVICES } from './chaos-services.mjs';

const SEEDS = Number(process.env.SEEDS);
const SEEDS_TO_FAIL = 20;
/** A run mostly waits for the retries of its clients. */
const CONCURRENT_RUNS = 8;
/** Only these also get three brokers, with which a kafkajs consumer can spin for ever after a fault. */
const PRODUCERS = ['retries without idempotence', 'ignores a failed write'];

after(await shareServer());

/** Resolves to the error of a service's test with the report of its faults, or to undefined. */
async function failureOf(service, isCorrected, seed) {
  const brokers = PRODUCERS.includes(service.name) && seed % 2 === 0 ? 3 : 1;
  const kafka = await startKafka({ topics: ['orders'], brokers, chaos: { seed } });
  const error = await service(kafka, isCorrected).catch((thrown) => thrown);
  const { text } = await kafka.chaos.report();
  await kafka.stop();
  return error && { seed, error, text };
}

async function failuresOf(service, isCorrected, count) {
  const seeds = Array.from({ length: count }, (_, index) => index + 1).values();
  const failures = [];
  async function runSeeds() {
    for (const seed of seeds) failures.push(await failureOf(service, isCorrected, seed));
  }
  await Promise.all(Array.from({ length: CONCURRENT_RUNS }, runSeeds));
  return failures.filter(Boolean).sort((left, right) => left.seed - right.seed);
}

for (const [bug, service] of Object.entries(SERVICES))
  describe(`a service that ${bug}`, () => {
    test('passes its ordinary test', async (t) => {
      const kafka = await startKafka({ topics: ['orders'] });
      t.after(() => kafka.stop());
      await service(kafka, false);
    });

    test('has a wrong result in chaos mode', async (t) => {
      const failures = await failuresOf(service, false, SEEDS_TO_FAIL);
      const wrong = failures.filter(({ error }) => error instanceof assert.AssertionError);
      assert.notEqual(wrong.length, 0);
      t.diagnostic(`measured: ${bug}: wrong in ${wrong.length} of ${SEEDS_TO_FAIL} seeds, first in ${wrong[0].seed}`);
    });

    test('passes in chaos mode once it is corrected', async () => {
      const failures = await failuresOf(service, true, SEEDS);
      assert.equal(failures.map(({ error, text }) => `${error.stack}\n${text}`).join('\n'), '');
    });
  });
