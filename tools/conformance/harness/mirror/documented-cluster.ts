// Secured clusters as the manual's pages about mirror topics assume them: each has a profile, and an application whose
// user `billing` is subject to the ACLs.
import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { CliOutput } from '../clients/cli-outputs.ts';
import { runMilena, startCluster } from '../cluster.ts';
import { pageLines } from '../page-commands.ts';
import { until } from '../process.ts';
import { readProperties, writeProperties } from '../properties.ts';
import { temporaryDirectory } from '../temporary-directory.ts';

export type DocumentedCluster = Awaited<ReturnType<typeof startDocumentedCluster>>;

const WITHIN_MS = 60_000;
const APPLICATION_PASSWORD = 'the-password-of-billing';

/** Runs `work` with an empty directory, and a function that registers a clean-up. */
export async function withWorkDirectory(
  work: (directory: string, atEnd: (cleanUp: () => unknown) => void) => Promise<void>,
) {
  const directory = temporaryDirectory('milena-mirror-manual');
  const cleanUps: (() => unknown)[] = [];
  try {
    await work(directory, (cleanUp) => cleanUps.push(cleanUp));
  } finally {
    for (const cleanUp of cleanUps.reverse()) await cleanUp();
  }
}

/** Writes the client properties that a page shows, with example values replaced. */
export function writeLinkProperties(page: string, path: string, values: Record<string, string>) {
  writeFileSync(path, `${pageLines(page, 'properties', values)[0]!.join('\n')}\n`);
}

/** Starts a cluster, and writes its profile `name`, its CA as `NAME-ca.crt` and `billing.password` to `directory`. */
export async function startDocumentedCluster(name: string, directory: string) {
  const options = { controllers: 1, brokers: 1, gateways: 1, secure: true, readyWithinMs: 2 * WITHIN_MS };
  const cluster = await startCluster(options);
  const profiles = join(directory, 'milena', 'profiles');
  mkdirSync(profiles, { recursive: true, mode: 0o700 });
  copyFileSync(join(cluster.data, 'security', 'ca.crt'), join(directory, `${name}-ca.crt`));
  writeFileSync(join(directory, 'billing.password'), APPLICATION_PASSWORD);
  const admin = {
    ...readProperties(join(cluster.data, 'security', 'admin.properties')),
    'bootstrap.servers': cluster.bootstrap,
    'admin.servers': cluster.listener('gateway', cluster.ids('gateway')[0]!, 'GRPC'),
  };
  writeProperties(join(profiles, `${name}.properties`), admin);
  writeProperties(join(profiles, `${name}-billing.properties`), {
    ...admin,
    'sasl.jaas.config': `org.apache.kafka.common.security.scram.ScramLoginModule required username="billing" password="${APPLICATION_PASSWORD}";`,
  });
  const env = { XDG_CONFIG_HOME: directory };
  const cli = async (profile: string, args: readonly string[], input?: string) =>
    (await runMilena([...args, '--profile', profile], { env, input })).stdout;
  const json = async <const Args extends readonly string[]>(...args: Args): Promise<CliOutput<Args>> =>
    JSON.parse(await cli(name, [...args, '-o', 'json']));
  return {
    cluster,
    /** The variables with which `milena` finds the profiles. */
    env,
    /** Runs `milena` as the administrator, and parses its output. */
    json,
    /** Runs `milena` as the user `billing`, with optional standard input, and returns its output. */
    asApplication: (args: readonly string[], input?: string) => cli(`${name}-billing`, args, input),
    createApplicationUser: () => cli(name, ['user', 'set', 'billing', '--password-stdin'], APPLICATION_PASSWORD),
    /** Waits until partition 0 of a mirror topic ends at `endOffset`. */
    untilMirrored: (link: string, topic: string, endOffset: number) =>
      until(`${endOffset} mirrored records of ${topic}`, WITHIN_MS, async () => {
        const { mirrorPartitions = [] } = await json('mirror', 'describe', link, '--partitions');
        return mirrorPartitions.find((each) => each.topic === `topics/${topic}`)?.endOffset === `${endOffset}`;
      }),
    /** Waits until the first committed offset of a group is `offset`. */
    untilCommitted: (group: string, offset: number) =>
      until(`offset ${offset} of group ${group}`, WITHIN_MS, async () => {
        const groups = await json('group', 'describe', group).catch(() => []);
        return groups[0]?.offsets[0]?.committed === offset;
      }),
  };
}
