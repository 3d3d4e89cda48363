import { createRequire } from 'node:module';
import { join } from 'node:path';
import type * as MilenaKafka from '../../../apps/milena-kafka/src/index.ts';
import type { Note } from '../harness/case-context.ts';
import { clients } from '../harness/client-matrix/clients.ts';
import { Missing, startClient } from '../harness/client-matrix/conversation.ts';
import { behaviours, fixtureOf } from '../harness/package/behaviours.ts';
import { withPackage } from '../harness/package/install.ts';
import { expect } from '../harness/process.ts';

export const title = 'kafkajs, @platformatic/kafka and librdkafka work with milena-kafka';
export const needs = ['python'];
export const tier = 'affected';
export const timeoutMs = 180_000;
export const covers = ['tools/conformance/harness/package/'];

const passedMin = 40;
const all = Object.entries(behaviours).flatMap(([kind, some]) =>
  Object.entries(some).map(([name, play]) => [`${kind} ${name}`, play] as const),
);

async function playAll(
  startKafka: typeof MilenaKafka.startKafka,
  { name, command }: (typeof clients)[number],
  note: Note,
) {
  await using kafka = await startKafka({ brokers: 3 });
  const [program, args] = command();
  const client = startClient({ name, command: program, args }, kafka.bootstrapServers);
  const failures: string[] = [];
  const missing: string[] = [];
  try {
    for (const [index, [what, play]] of all.entries()) {
      await kafka.createTopics([`t${index}`]);
      await play(fixtureOf(kafka, client, `t${index}`)).catch((error: Error) =>
        (error instanceof Missing ? missing : failures).push(`${name} ${what}: ${error.message}`),
      );
    }
  } finally {
    await client.stop();
  }
  const passed = all.length - failures.length - missing.length;
  note(`${name}: ${passed} of ${all.length} behaviours; it has no means for ${missing.length}`);
  return [...failures, ...(passed < passedMin ? missing : []), ...(failures.length > 0 ? [client.output()] : [])];
}

export const run = (note: Note) =>
  withPackage(async ({ project }) => {
    const { startKafka }: typeof MilenaKafka = createRequire(join(project, 'package.json'))('milena-kafka');
    const three = clients.filter(({ name }) => ['kafkajs', 'platformatic', 'librdkafka'].includes(name));
    const failures = (await Promise.all(three.map((client) => playAll(startKafka, client, note)))).flat();
    expect(failures.length === 0, failures.join('\n'));
  });
