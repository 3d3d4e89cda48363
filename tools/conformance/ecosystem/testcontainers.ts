import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { version } from '../../release/archives.ts';
import { JAVA_WARNINGS_ONLY } from '../harness/background-program.ts';
import type { Note } from '../harness/case-context.ts';
import { startDocker } from '../harness/docker.ts';
import { testcontainers } from '../harness/prerequisites.ts';
import { expect } from '../harness/process.ts';

export const title = 'the Kafka modules of Testcontainers for Java, Node, Go and Python start the development image';
export const needs = ['docker', 'baseImage', 'testcontainers'];
export const tier = 'full';
export const timeoutMs = 900_000;
export const covers = ['docker/Dockerfile', 'docker/entrypoint.sh', 'docker/dev/'];

const IMAGE = `milena-dev:${version}`;
/** The modules for Node and Python read the tag as a version of Confluent Platform, and reject KRaft below 7.0.0. */
const KRAFT_IMAGE = 'milena-dev:8.0.0';

const env = {
  // The modules would pull the images of Ryuk and of a container that tests the engine.
  TESTCONTAINERS_RYUK_DISABLED: 'true',
  TESTCONTAINERS_CHECKS_DISABLE: 'true',
  // If CI itself runs in a container, they would look for the published ports at its default gateway.
  TESTCONTAINERS_HOST_OVERRIDE: 'localhost',
  TESTCONTAINERS_CONNECTION_MODE: 'docker_host',
};

/** By module and mode, the command that produces its next argument and prints what it consumes. */
function roundTrips() {
  const { javaClassPath, nodeDirectory, goProgram, python } = testcontainers();
  const client = (file: string) => join(import.meta.dirname, '..', 'harness', 'clients', file);
  const jvm = ['java', '-XX:TieredStopAtLevel=1', JAVA_WARNINGS_ONLY, '-cp', javaClassPath];
  const inJava = [...jvm, client('TestcontainersRoundTrip.java')];
  const inNode = [process.execPath, client('testcontainers-round-trip.ts'), nodeDirectory];
  const inPython = [python, client('testcontainers_round_trip.py')];
  return {
    'Java, KafkaContainer': [...inJava, IMAGE, 'apache'],
    'Java, ConfluentKafkaContainer': [...inJava, IMAGE, 'confluent'],
    'Node, default': [...inNode, IMAGE],
    'Node, KRaft': [...inNode, KRAFT_IMAGE],
    Go: [goProgram, IMAGE],
    'Python, default': [...inPython, IMAGE, 'default'],
    'Python, KRaft': [...inPython, KRAFT_IMAGE, 'kraft'],
  };
}

export async function run(note: Note) {
  const engine = await startDocker({ lifetimeMs: timeoutMs });
  try {
    await engine.buildImages(['dev']);
    for (const image of [IMAGE, KRAFT_IMAGE]) await engine.docker(['tag', 'milena-dev', image]);
    for (const [name, [command, ...args]] of Object.entries(roundTrips())) {
      const value = randomUUID();
      const { stdout } = await engine.run(command!, [...args, value], { env, timeoutMs: 120_000 });
      expect(stdout === `${value}\n`, `${name}: produced ${value}, but consumed: ${stdout}`);
      note(`${name}: produced and consumed`);
    }
  } finally {
    await engine.stop();
  }
}
