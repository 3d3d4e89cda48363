// SCRAM users, ACLs, quotas and dynamic configs, of which some were removed again.
import { deepStrictEqual, doesNotMatch, match } from 'node:assert/strict';
import type * as ReservePort from '../../../../../libs/adapter/platform-node/src/reserve-port.ts';
import { loadSource } from '../../../../generate/load-source.ts';
import type { KcatMetadata } from '../../clients/kcat.ts';
import { run } from '../../process.ts';
import { WITHIN_MS, type StoredCluster } from '../stored-cluster.ts';

const PASSWORD = 'password-of-alice';
const MECHANISMS = ['SCRAM-SHA-256', 'SCRAM-SHA-512'];

export async function write(stored: StoredCluster) {
  for (const user of ['alice', 'bob'])
    await stored.milena(`user set ${user} --password-stdin --mechanism ${MECHANISMS}`, PASSWORD);
  for (const line of [
    'user delete bob',
    'acl allow alice READ topic co*',
    'acl deny alice ALL topic consumed --host 127.0.0.0/8',
    'acl allow alice READ subject order',
    'acl allow alice READ topic table',
    'acl remove alice READ topic table',
    'quota set --user alice --client-id app producer_byte_rate=1000',
    'quota set --ip 192.0.2.1 connection_creation_rate=20',
    'config set broker default log.retention.ms=987654321',
    'config set broker 1 message.max.bytes=1234567',
    'config set topic consumed max.message.bytes=54321 min.insync.replicas=1',
  ])
    await stored.milena(line);
}

export async function check(stored: StoredCluster) {
  doesNotMatch(await stored.milena('user list'), /bob/);
  match(await stored.milena('acl list --subjects'), /alice.*order|order.*alice/);
  const quotas = await stored.milena('quota list -o json');
  for (const pattern of [/alice/, /\b1000\b/, /192\.0\.2\.1/]) match(quotas, pattern);
  match(await stored.milena('config get broker 1'), /log\.retention\.ms +987654321[^]*message\.max\.bytes +1234567/);
  match(await stored.milena('config get topic consumed max.message.bytes'), /54321/);

  // Only now does a broker get a listener with SASL, whose port `milena dev` would not choose.
  const { cluster } = stored;
  const { reservePorts }: typeof ReservePort = await loadSource('libs/adapter/platform-node/src/reserve-port.ts');
  const address = `127.0.0.1:${(await reservePorts(1))[0]}`;
  const listeners = ['PLAINTEXT', 'INTERNAL'].map((name) => `${name}://${cluster.listener('broker', 2, name)}`);
  const overrides = [`listeners=${listeners},SASL_PLAINTEXT://${address}`, `sasl.enabled.mechanisms=${MECHANISMS}`];
  await cluster.terminate('broker', 2, WITHIN_MS);
  const args = overrides.flatMap((each) => ['--set', each]);
  cluster.restart('broker', 2, args);
  await cluster.isReady('broker', 2, WITHIN_MS);
  for (const mechanism of MECHANISMS) {
    const user = ['sasl.username=alice', `sasl.password=${PASSWORD}`, `sasl.mechanism=${mechanism}`];
    const settings = ['security.protocol=SASL_PLAINTEXT', ...user].flatMap((each) => ['-X', each]);
    const { stdout } = await run('kcat', ['-L', '-J', '-m', '30', '-b', address, ...settings]);
    const metadata: KcatMetadata = JSON.parse(stdout);
    deepStrictEqual(
      metadata.topics.map(({ topic }) => topic),
      ['codecs'],
    );
  }
}
