// What TLS costs: one broker of each kind with two listeners, the same load through both in turns, by librdkafka and by Java.
import type { Note } from '../conformance/harness/case-context.ts';
import type { Prerequisite } from '../conformance/harness/prerequisites.ts';
import { freeAddress, withListener } from '../conformance/harness/properties.ts';
import { makeSecurityDirectory, type SecurityDirectory } from '../conformance/harness/secured/security-directory.ts';
import { singleByJava } from './compare/java-loads.ts';
import { single } from './compare/loads.ts';
import { Peer, settings, startKafka, startMilena, type StartPeer } from './compare/peers.ts';
import { runRounds, printFigures } from './compare/rounds.ts';
import type { Figures } from './compare/workloads.ts';

export const title = 'produce and consume with and without TLS, Apache Kafka beside Milena';
export const needs: Prerequisite[] = ['recordClient', 'kafkaTools'];

const rounds = Number(process.env.TLS_ROUNDS ?? '3');

async function bothWays(start: StartPeer, directory: SecurityDirectory) {
  const address = await freeAddress();
  const listener = { name: 'SSL', protocol: 'SSL', address };
  const plain = await start(1, (keys) => ({ ...settings(1), ...directory.stores, ...withListener(keys, listener) }));
  const clientKeys = [
    `bootstrap.servers=${address}`,
    'security.protocol=SSL',
    `ssl.ca.location=${directory.file('ca.crt')}`,
  ];
  const secured = new Peer(`${plain.name} with TLS`, { ...plain, clientKeys, async stop() {} });
  const trust = ['ssl.truststore.type=PEM', `ssl.truststore.location=${directory.file('ca.crt')}`];
  const file = directory.file('client.properties');
  plain.java = { address: plain.bootstrap, keys: [], file };
  secured.java = { address, keys: ['security.protocol=SSL', ...trust], file };
  return [plain, secured];
}

export async function run(print: Note) {
  const directory = await makeSecurityDirectory();
  const peers = [];
  const figures: Figures = {};
  try {
    for (const start of [startKafka, startMilena]) peers.push(...(await bothWays(start, directory)));
    await runRounds(peers, single, rounds - 1, {});
    await runRounds(peers, singleByJava, rounds, figures);
    await runRounds(peers, single, rounds, figures);
    printFigures(figures, print);
  } finally {
    for (const peer of peers) await peer.stop();
    directory.remove();
  }
}
