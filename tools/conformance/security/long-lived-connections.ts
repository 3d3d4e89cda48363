import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import type { Note } from '../harness/case-context.ts';
import { python } from '../harness/prerequisites.ts';
import { expect, run as runProgram } from '../harness/process.ts';
import { startIssuer } from '../harness/secured/issuer.ts';
import { waysIn } from '../harness/secured/kafka-port.ts';
import { startSecuredNode } from '../harness/secured/secured-node.ts';
import { makeSecurityDirectory } from '../harness/secured/security-directory.ts';

/** What large_requests.py prints for each login. */
interface Report {
  sent: number;
  acknowledged: number;
  consumed: number;
  errors: string[];
  connects: { producer: number; consumer: number };
}

export const title = 'a connection of every SASL mechanism, and of mutual TLS, carries 1 MB requests for a minute';
export const needs = ['python'];
export const tier = 'core';
export const isQuiet = true;
export const timeoutMs = 240_000;

const SECONDS = 60;
const script = join(import.meta.dirname, '..', 'harness', 'secured', 'large_requests.py');

/** Creates user alice, and a topic for each way in which she can authenticate. Returns the client settings by name. */
async function prepareLogins({ node, directory, issuer }: Omit<Parameters<typeof waysIn>[0], 'password'>) {
  const password = randomUUID();
  await node.admin('user set alice --mechanism SCRAM-SHA-256,SCRAM-SHA-512 --password-stdin', { input: password });
  await node.admin('acl allow alice READ,WRITE topic *');
  await node.admin('acl allow alice READ group *');
  const logins: Record<string, object> = {};
  for (const [name, login] of Object.entries(await waysIn({ node, directory, issuer, password }))) {
    await node.admin(`topic create ${name} --partitions 1`);
    logins[name] = { ...login, topic: name };
  }
  return logins;
}

export async function run(note: Note) {
  const directory = await makeSecurityDirectory();
  const issuer = await startIssuer();
  let node;
  try {
    const set = { ...issuer.keys, 'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER' };
    node = await startSecuredNode(directory, { set });
    const options = JSON.stringify({ seconds: SECONDS, logins: await prepareLogins({ node, directory, issuer }) });
    const { stdout } = await runProgram(python(), [script, options], { timeoutMs: 180_000 });
    const reports = Object.entries<Report>(JSON.parse(stdout));
    for (const [name, report] of reports) note(`${name}: ${JSON.stringify(report)}`);
    for (const [name, { sent, acknowledged, consumed, errors, connects }] of reports) {
      expect(errors.length === 0, `${name}: ${errors.join('; ')}`);
      expect(acknowledged === sent && consumed === sent, `${name}: records are missing`);
      expect(connects.producer === 1 && connects.consumer === 1, `${name}: a client has reconnected`);
    }
  } finally {
    await node?.stop();
    issuer.stop();
    directory.remove();
  }
}
