import { spawn } from 'node:child_process';
import { once } from 'node:events';
import type { CliOutputs } from '../harness/clients/cli-outputs.ts';
import { milena, runMilena, startCluster, type Cluster } from '../harness/cluster.ts';
import { expect, until } from '../harness/process.ts';

export const title =
  'the commands of `milena mirror` print what they did or wait for, and exit with the documented codes';
export const needs = [];
export const tier = 'affected';
export const timeoutMs = 300_000;

const single = { controllers: 1, brokers: 1, set: ['mirror.sync.interval.ms=1000'] };

export async function run() {
  const source = await startCluster(single);
  let cluster;
  try {
    cluster = await startCluster({ ...single, gateways: 1 });
    const commands = createCommands(source, cluster);
    await createAndVerify(commands, source);
    await promote(commands);
    await failover(commands, source);
  } finally {
    await cluster?.stop();
    await source.stop();
  }
}

/** Each command takes the words after `milena`, and fails unless it has the exit code and its output matches. */
function createCommands(source: Cluster, cluster: Cluster) {
  const gateway = ['--admin-server', cluster.listener('gateway', cluster.ids('gateway')[0]!, 'GRPC')];
  const command =
    (address: string[]) =>
    async (words: string, { code = 0, prints = /^/, input = '' } = {}) => {
      const result = await runMilena([...words.split(' '), ...address], {
        anyExit: true,
        input,
      });
      const output = result.stdout + result.stderr;
      expect(result.code === code && prints.test(output), `milena ${words}: exit code ${result.code}\n${output}`);
      return result.stdout;
    };
  const admin = command(gateway);
  return {
    gateway,
    admin,
    there: command(['-b', source.bootstrap]),
    here: command(['-b', cluster.bootstrap]),
    /** Waits until the JSON of `mirror describe` meets a condition. */
    described: (condition: (described: CliOutputs['mirror describe']) => boolean) =>
      until(`${condition}`, 60_000, async () =>
        condition(JSON.parse(await admin('mirror describe prod --partitions -o json'))),
      ),
  };
}

async function createAndVerify({ admin, there, here, described }: ReturnType<typeof createCommands>, source: Cluster) {
  for (const topic of ['orders', 'payments', 'taken']) await there(`topic create ${topic}`);
  for (const topic of ['orders', 'payments']) await there(`produce ${topic}`, { input: 'a\nb\nc\n' });
  await there('group reset-offsets billing orders --to 2');
  await here('topic create taken');
  const create = `mirror create prod --source ${source.bootstrap} --topics`;
  await admin(`${create} *`, { code: 1, prints: /not a valid regular expression.*write '\.\*'/ });
  await admin(`${create} .* --dry-run`, { code: 1, prints: /selects 3 topics[^]*their names: taken/ });
  await admin('mirror describe prod', { code: 3 });
  await admin(`${create} .* --accept TOPIC_NAME_TAKEN`);
  await described(({ mirrorLink }) => mirrorLink.topicCount === 2 && mirrorLink.lag === '0');
  await admin('mirror describe prod --partitions', { prints: /problem .*taken[^]*^orders +mirroring +1 +0 /m });
  await admin('mirror update prod --rate-limit 10MB', { prints: /rate limit +10(\.0)? MB/ });
  await here('topic describe orders', { prints: /^orders +prod +mirroring +no$/m });
  await until('the offsets of billing', 60_000, () =>
    here('group describe billing', { prints: /orders +0 +2/ }).catch(() => false),
  );
  await admin('mirror verify prod', { prints: /orders-0: equal \(offsets 0 to 2[^]*1 group, 1 offset/ });
  await admin('mirror delete prod', { code: 1, prints: /read-only/ });
}

async function promote({ admin, here, described, gateway }: ReturnType<typeof createCommands>) {
  const slow = 'mirror promote prod --topic orders --idle 1h';
  await admin(`${slow} --timeout 4s`, { code: 124, prints: /Waiting: [^]*continues/ });
  const waiting = spawn(process.execPath, [milena, ...slow.split(' '), ...gateway], {
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  await once(waiting.stderr, 'data');
  waiting.kill('SIGINT');
  await once(waiting, 'exit');
  await admin('mirror describe prod', { prints: /^orders +promoting/m });
  await admin('mirror resume prod --topic orders', { prints: /Resumed 1 topic/ });

  const cancelled = admin(slow, { code: 1, prints: /orders is still read-only: the promotion was cancelled/ });
  const cancel = async () => {
    await described(({ mirrorTopics }) => mirrorTopics[0]!.state === 'STATE_PROMOTING');
    await admin('mirror resume prod');
  };
  await Promise.all([cancelled, cancel()]);

  await here('produce orders', { input: 'd\n', code: 1, prints: /POLICY_VIOLATION/ });
  await admin('mirror promote prod --topic orders --idle 1s', {
    prints: /^orders +promoted +1 +0 [^]*'taken' is not/m,
  });
  await here('produce orders', { input: 'd\n' });
}

async function failover({ admin, there, here, described }: ReturnType<typeof createCommands>, source: Cluster) {
  await admin('mirror pause prod --topic payments', { prints: /Paused 1 topic/ });
  await there('produce payments', { input: 'd\ne\n' });
  await described(({ mirrorTopics }) => mirrorTopics[1]!.lag === '2');
  await admin('mirror verify prod --topic payments', { prints: /not mirrored: 2 later offsets/ });
  await there('produce orders', { input: 'late\n' });
  await admin('mirror verify prod --topic orders', { code: 4, prints: /offsets 3 to 3: only the source has/ });
  await source.stop();
  await admin('mirror failover prod --dry-run', { prints: /^payments +paused +2$/m });
  const overtaken = admin('mirror promote prod --topic payments --accept SOURCE_UNAVAILABLE', {
    code: 1,
    prints: /failed over meanwhile/,
  });
  await described(({ mirrorTopics }) => mirrorTopics[1]!.state === 'STATE_PROMOTING');
  await admin('mirror failover prod', { prints: /^payments +failed-over +2$/m });
  await overtaken;
  await admin('mirror describe prod --partitions', { prints: /^payments +0 +\d+ +- +3 +3 +5 /m });
  await here('produce payments', { input: 'local\n' });
  await admin('mirror verify prod --topic payments', { code: 5, prints: /payments-0: incomplete/ });
  await admin('mirror list', { prints: /^prod +failed-over/m });
  await admin('mirror delete prod');
  await here('topic describe payments', { prints: /^payments +- +failed-over +yes$/m });
}
