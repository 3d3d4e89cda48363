import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { startApacheZookeeper } from '../harness/apache-zookeeper.ts';
import type { Note } from '../harness/case-context.ts';
import { fourLetters, zookeeperMain } from '../harness/clients/zkcli.ts';
import { startCombinedNodes } from '../harness/combined-nodes.ts';
import { expect, run as runCommand } from '../harness/process.ts';
import { makeSecurityDirectory } from '../harness/secured/security-directory.ts';
import { runSaslExchanges, users } from '../harness/secured/zookeeper-sasl-exchanges.ts';
import { temporaryDirectory } from '../harness/temporary-directory.ts';

export const title = 'SASL authentication on the ZooKeeper port, optional and required, behaves as in Apache ZooKeeper';
export const needs = ['zookeeperTools'];
export const tier = 'core';
export const timeoutMs = 240_000;
export const isQuiet = true;

const module = 'org.apache.zookeeper.server.auth.DigestLoginModule required';
const userOptions = Object.entries(users).map(([name, password]) => `user_${name}="${password}"`);
const serverModule = `${module} ${userOptions.join(' ')};`;

/** Writes a JAAS file with one section and returns the JVM options that use it. */
function jaas(directory: string, section: string, text: string) {
  const file = join(directory, `${section}.conf`);
  writeFileSync(file, `${section} { ${text} };`);
  return [`-Djava.security.auth.login.config=${file}`, '-Dzookeeper.fips-mode=false'];
}

const startReference = (directory: string, isRequired: boolean) =>
  startApacheZookeeper({
    javaOptions: ['-XX:TieredStopAtLevel=1', ...jaas(directory, 'Server', serverModule)],
    set: {
      'authProvider.1': 'org.apache.zookeeper.server.auth.SASLAuthenticationProvider',
      sessionRequireClientSASLAuth: `${isRequired}`,
    },
  });

const startMilena = (isRequired: boolean, more = {}) =>
  startCombinedNodes({
    count: 1,
    roles: ['controller', 'zookeeper'],
    set: {
      'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,ZOOKEEPER:SASL_PLAINTEXT',
      'listener.name.zookeeper.digest-md5.sasl.jaas.config': serverModule,
      'zookeeper.session.require.client.sasl.auth': `${isRequired}`,
      'zookeeper.4lw.commands.whitelist': 'dump',
      ...more,
    },
  });

async function checkZkCli(directory: string, address: string, javaOptions: readonly string[] = []) {
  async function outputOf(password: string, ...command: string[]) {
    const options = jaas(directory, 'Client', `${module} username="ann" password="${password}";`);
    const args = [...options, ...javaOptions, ...zookeeperMain(), '-server', address, ...command];
    const { stdout, stderr } = await runCommand('java', args, { anyExit: true });
    return stdout + stderr;
  }
  const created = await outputOf(users.ann, 'create', '/by-cli', 'text', 'sasl:ann:cdrwa');
  expect(created.includes('Created /by-cli'), `zkCli with the password: ${created}`);
  const rejected = await outputOf('wrong', 'get', '/by-cli');
  expect(
    /ConnectionLoss|AuthFailed|Authentication/.test(rejected) && !/^text$/m.test(rejected),
    `zkCli without it: ${rejected}`,
  );
}

async function compare(directory: string, isRequired: boolean) {
  const started = [];
  try {
    const reference = await startReference(directory, isRequired);
    started.push(reference);
    const milena = await startMilena(isRequired);
    started.push(milena);
    const address = milena.listener('zookeeper', 1, 'ZOOKEEPER');
    const theirs = await runSaslExchanges(reference.address);
    const ours = await runSaslExchanges(address);
    const differing = Object.keys(theirs).filter((name) => !isDeepStrictEqual(theirs[name], ours[name]));
    const both = (name: string) =>
      `${name}:\n  theirs ${JSON.stringify(theirs[name])}\n  ours   ${JSON.stringify(ours[name])}`;
    expect(differing.length === 0, differing.map(both).join('\n'));
    for (const each of [reference.address, address]) await checkZkCli(directory, each);
    const dump = await fourLetters(address, 'dump');
    expect(dump.includes('not in the whitelist') === isRequired, `dump without authentication: ${dump}`);
    return `${Object.keys(theirs).length} scenarios alike, and zkCli`;
  } finally {
    for (const each of started) await each.stop();
  }
}

async function checkOverTls(directory: string) {
  const secured = await makeSecurityDirectory();
  const protocols = { 'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,ZOOKEEPER:SASL_SSL' };
  const keys = [
    ...['client.secure=true', 'clientCnxnSocket=org.apache.zookeeper.ClientCnxnSocketNetty'],
    ...[`ssl.trustStore.location=${secured.file('ca.crt')}`, 'ssl.trustStore.type=PEM'],
  ];
  let milena;
  try {
    milena = await startMilena(true, { ...secured.stores, ...protocols });
    const address = milena.listener('zookeeper', 1, 'ZOOKEEPER');
    await checkZkCli(
      directory,
      address,
      keys.map((each) => `-Dzookeeper.${each}`),
    );
  } finally {
    await milena?.stop();
    secured.remove();
  }
}

export async function run(note: Note) {
  const directory = temporaryDirectory('milena-jaas');
  note(`offered: ${await compare(directory, false)}`);
  note(`required: ${await compare(directory, true)}`);
  await checkOverTls(directory);
  note('zkCli over SASL_SSL');
}
