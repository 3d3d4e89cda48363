import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect } from 'node:tls';
import type { Note } from '../harness/case-context.ts';
import { readAll, type metadataOf } from '../harness/clients/kcat.ts';
import { verifyLoad, startLoad, type Load, type LoadOptions } from '../harness/clients/load.ts';
import { runMilena, type Cluster } from '../harness/cluster.ts';
import { startCombinedNodes } from '../harness/combined-nodes.ts';
import { expect, run as runCommand, until, type RunOptions } from '../harness/process.ts';
import {
  amended,
  freeAddress,
  readProperties,
  withListener,
  writeProperties,
  type AnyProperties,
  type Overrides,
} from '../harness/properties.ts';
import { makeSecurityDirectory, type SecurityDirectory } from '../harness/secured/security-directory.ts';

interface Fixture {
  cluster: Cluster;
  directory: SecurityDirectory;
  /** The secured listener of each broker. */
  addresses: string[];
}

export const title =
  'TLS, SASL and ACLs are enabled and certificates rotated under load as in docs/security/, and no record fails';
export const needs = ['kcat', 'python'];
export const tier = 'affected';
export const timeoutMs = 180_000;

const topic = 'steady';
const partitions = 6;
const command = async (words: string, options?: RunOptions) =>
  (await runMilena(words.split(' '), options)).stdout.trim();
const withoutPlaintext = (listeners: string) => listeners.replace(/PLAINTEXT:[^,]*,/, '');

/** Rolling restart with new settings. Each node is back in every ISR before the next one stops. */
async function roll({ cluster, directory, addresses }: Fixture, set: Overrides<AnyProperties>) {
  for (const id of cluster.ids('broker')) {
    const config = cluster.process('broker', id).argv.at(-1)!;
    writeProperties(config, amended(readProperties(config), set));
    await cluster.terminate('broker', id, 60_000);
    cluster.restart('broker', id);
    await cluster.isReady('broker', id, 60_000);
    await until(`broker ${id} in every ISR`, 60_000, async () => {
      const { stdout } = await runCommand('kcat', [
        '-F',
        directory.file('admin.kcat.conf'),
        '-b',
        addresses[id - 1]!,
        '-LJ',
        '-t',
        topic,
      ]);
      const { topics }: Awaited<ReturnType<typeof metadataOf>> = JSON.parse(stdout);
      return topics[0]!.partitions.every(({ isrs }) => isrs.length === addresses.length);
    });
  }
}

async function rotate({ directory, addresses }: Fixture, load: Load) {
  const acknowledges = (count: number, from = load.rows().length) =>
    until('records', 30_000, () => load.rows().length > from + count);
  await acknowledges(400);
  const output = load.output().length;
  const renewed = await directory.certificate('node-1', '--role', 'broker', '--role', 'controller', '--force');
  for (const address of addresses)
    await until(`the new certificate at ${address}`, 10_000, async () => {
      const socket = connect({
        host: '127.0.0.1',
        port: Number(address.split(':')[1]),
        ca: readFileSync(directory.file('ca.crt')),
      });
      await once(socket, 'secureConnect');
      const certificate = socket.getPeerX509Certificate();
      expect(certificate !== undefined, 'the listener presented no certificate');
      const { serialNumber } = certificate;
      socket.end();
      return serialNumber === new X509Certificate(readFileSync(renewed)).serialNumber;
    });
  await acknowledges(400);
  expect(load.output().length === output, `the client has noticed: ${load.output().slice(output)}`);
}

async function secure(
  fixture: Fixture,
  begin: (options: Pick<LoadOptions, 'bootstrap' | 'producer' | 'set'>) => Promise<Load>,
) {
  const { cluster, directory, addresses } = fixture;
  await command(`topic create ${topic} --partitions ${partitions} --replication-factor 3 -b ${cluster.bootstrap}`);
  const before = await begin({ bootstrap: cluster.bootstrap, producer: 'before' });
  await command(`user set admin --password-stdin -b ${cluster.bootstrap}`, { input: directory.admin['sasl.password'] });
  const password = await command(`user set shop -b ${cluster.bootstrap}`);
  await roll(fixture, (keys) => ({
    ...withListener(keys, { name: 'CLIENTS', protocol: 'SASL_SSL', address: addresses[Number(keys['node.id']) - 1]! }),
    ...directory.stores,
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CLIENTS:SASL_SSL,INTERNAL:SSL,CONTROLLER:SSL',
    'inter.service.plaintext': 'spoken',
    'sasl.enabled.mechanisms': 'SCRAM-SHA-512',
    'authorizer.class.name': directory.keys['authorizer.class.name'],
    'super.users': 'User:admin;User:ANONYMOUS',
  }));
  await command(`acl allow shop WRITE topic ${topic} -b ${cluster.bootstrap}`);
  const set = { ...directory.admin, 'sasl.username': 'shop', 'sasl.password': password };
  const after = await begin({ bootstrap: addresses.join(), producer: 'after', set });
  const rows = await before.stop();
  await rotate(fixture, after);
  await roll(fixture, { 'inter.service.plaintext': 'accepted' });
  await roll(fixture, (keys) => ({
    listeners: withoutPlaintext(keys.listeners!),
    'advertised.listeners': withoutPlaintext(keys['advertised.listeners']!),
    'inter.service.plaintext': 'refused',
    'super.users': 'User:admin',
  }));
  return [...rows, ...(await after.stop())];
}

export async function run(note: Note) {
  const directory = await makeSecurityDirectory();
  const cluster = await startCombinedNodes();
  const addresses: string[] = [];
  const loads: Load[] = [];
  try {
    while (addresses.length < 3) addresses.push(await freeAddress());
    const rows = await secure({ cluster, directory, addresses }, async (options) => {
      loads.push(await startLoad({ topic, partitions, rate: 200, directory: cluster.data, ...options }));
      return loads.at(-1)!;
    });
    const failed = rows.filter(({ error }) => error !== undefined);
    expect(failed.length === 0, `${failed.length} records failed, as ${JSON.stringify(failed[0])}`);
    note(verifyLoad(rows, await readAll(addresses.join(), topic, { configFile: directory.file('admin.kcat.conf') })));
  } finally {
    for (const load of loads) load.kill();
    await cluster.stop();
    directory.remove();
  }
}
