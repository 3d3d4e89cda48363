import type { MetadataRecord, PartitionState } from '@milena/metadata';
import { failure, type Result } from '@milena/model';
import { alterPartition } from '../partitions/alter-partition';
import { minInsyncReplicasOf } from '../partitions/partition-rules';
import { BALANCING_COMMANDS, balancingText } from './balancing-commands';
import { configChange, resourceOf } from './config-commands';
import { MIRROR_COMMANDS, mirrorText } from './mirror-commands';
import { elect, movingText, PLACEMENTS } from './placement-commands';
import { REMOTE_LOG_COMMANDS, remoteLogText } from './remote-log-commands';
import { nameOf, Scenario } from './scenario';

/**
 * Runs a transcript and returns it with the actual outputs. Lines that begin with `> ` are controller commands; the
 * lines below each, up to an empty line, are its output. Everything else is commentary. Commands:
 * - `cluster [unclean] [no-elr] [min-isr=] [auto-balance] [shared-machines]` starts a new cluster
 * - `broker ID [dir=] [rack=] [machine=] [clean] [tiered]` registers and unfences a broker; `clean` means after a clean
 * shutdown
 * - `register ID [dir=] [machine=] [incarnation=] [cluster=] [former=EPOCH] [clean] [expired]`, where `expired` means
 * after the session of the previous process; `unregister ID`
 * - `heartbeat ID [fence] [shutdown] [at=] [epoch=] [offline=] [cordoned=]`
 * - `kill ID` fences a broker immediately; `wait MS` advances the clock and expires sessions
 * - `failover` restarts the sessions as a new active controller does
 * - `topic NAME REPLICAS...` with `1,2,3` per partition; `partitions NAME COUNT [REPLICAS...]`
 * - `configs topic:t|broker:1 CHANGE...` with `key=value`, `key` to delete, `key+=item` or `key-=item`
 * - `replace-configs RESOURCE key=value...`
 * - `reassign TOPIC-P 1,2 [same-factor]`; `cancel TOPIC-P`; `elect preferred|unclean [TOPIC-P...]`
 * - `balance ID [max=] TOPIC-P:1,2...`; `cancel-balance`; `step` runs the executor; `catch-up TOPIC`; `delete TOPIC`
 * - `maintenance IDS`; `end-maintenance IDS`; `decommission IDS [allow-rack-loss]`; `recommission IDS`, with `1,2`
 * - `alter TOPIC-P by=ID isr=1,2 [leader-epoch=] [partition-epoch=] [epoch=] [member-epochs=ID:E,...] [min-isr=]
 * [recovering]`
 * - `store-heartbeat SEQUENCE [after=SEQUENCE] [generation=] [resume] [by=] [epoch=]`, where the sequence 0 is no heartbeat
 * - `configured-topic NAME key=value...`; `claim-storage ID [by=]`; `remove-tombstone TOPIC-ID [by=] [epoch=]`
 * - `commit TOPIC-P vVERSION START..END [upload=] [last-epoch=] [by=] [leader-epoch=] [epoch=]`
 * - the commands of `MIRROR_COMMANDS`
 */
export function playTranscript(text: string): string {
  const output: string[] = [];
  let scenario = new Scenario();
  for (const block of text.split('\n\n')) {
    const [first = '', ...rest] = block.split('\n');
    if (!first.startsWith('> ')) {
      output.push(block);
      continue;
    }
    const commands = [first, ...rest].filter((line) => line.startsWith('> '));
    const lines = commands.flatMap((line) => {
      const words = line.slice(2).split(' ');
      if (words[0] === 'cluster') scenario = newCluster(words.slice(1));
      return [line, ...run(scenario, words).map((result) => `  ${result}`)];
    });
    output.push(lines.join('\n'));
  }
  return `${output.join('\n\n').trimEnd()}\n`;
}

function newCluster(words: readonly string[]): Scenario {
  const minIsr = words.find((word) => word.startsWith('min-isr='))?.slice('min-isr='.length);
  const defaults = {
    uncleanLeaderElection: words.includes('unclean'),
    balancesOnJoin: words.includes('auto-balance'),
    allowsSharedMachines: words.includes('shared-machines'),
    ...(minIsr === undefined ? {} : { minInsyncReplicas: Number(minIsr) }),
  };
  return new Scenario(defaults, { elr: !words.includes('no-elr') });
}

function run(scenario: Scenario, [command, target = '', ...words]: readonly string[]): string[] {
  const options = new Map(words.map((word) => word.split('=') as [string, string | undefined]));
  const text = (key: string) => (options.get(key) === undefined ? {} : { [key]: options.get(key) });
  const number = (key: string) => (options.get(key) === undefined ? {} : { [key]: Number(options.get(key)) });
  const flags = { clean: options.has('clean'), tiered: options.has('tiered') };
  const id = Number(target);
  switch (command) {
    case 'cluster':
      return [];
    case 'broker':
      scenario.start(id, { ...text('dir'), ...text('rack'), ...text('machine'), ...flags });
      return formatRecords(scenario);
    case 'register':
      if (options.has('expired')) scenario.sessions.end(id);
      return [
        ...outcome(
          scenario.register(id, {
            ...text('dir'),
            ...text('machine'),
            ...text('incarnation'),
            ...text('cluster'),
            ...flags,
            ...(options.has('former') ? { formerEpoch: Number(options.get('former')) } : {}),
          }),
        ),
        ...formatRecords(scenario),
      ];
    case 'heartbeat': {
      const wishes = { wantFence: options.has('fence'), wantShutDown: options.has('shutdown') };
      return [
        ...outcome(
          scenario.heartbeat(id, {
            ...wishes,
            ...number('at'),
            ...number('epoch'),
            ...text('offline'),
            ...text('cordoned'),
          }),
        ),
        ...formatRecords(scenario),
      ];
    }
    case 'kill':
      scenario.fence(id);
      return formatRecords(scenario);
    case 'wait':
      return wait(scenario, id);
    case 'failover':
      scenario.sessions.restart(scenario.image, scenario.nowMs);
      return [];
    case 'topic':
      return createTopic(scenario, target, words);
    case 'partitions':
      return createPartitions(scenario, target, words);
    case 'configs':
      return changed(scenario, scenario.alterConfigs(resourceOf(target), words.map(configChange)));
    case 'replace-configs':
      return changed(scenario, scenario.replaceConfigs(resourceOf(target), words.map(configChange)));
    case 'alter':
      return alter(scenario, target, options);
    case 'elect':
      return electLeaders(scenario, target, words);
    default:
      return changed(scenario, commandNamed(command)(scenario, target, words));
  }
}

function electLeaders(scenario: Scenario, type: string, names: readonly string[]): string[] {
  return elect(scenario, type, names)
    .flatMap(({ name, result }) => (result.ok ? [`${name} elected`] : outcome(result).map((line) => `${name} ${line}`)))
    .concat(formatRecords(scenario));
}

function createPartitions(scenario: Scenario, target: string, words: readonly string[]): string[] {
  const [count, ...replicas] = words;
  const assignments = replicas.length === 0 ? undefined : replicas.map((word) => word.split(',').map(Number));
  return changed(scenario, scenario.createPartitions({ name: target, count: Number(count), assignments }));
}

function commandNamed(name = '') {
  const command = PLACEMENTS[name] ?? BALANCING_COMMANDS[name] ?? REMOTE_LOG_COMMANDS[name] ?? MIRROR_COMMANDS[name];
  if (command === undefined) throw new Error(`unknown command ${name}`);
  return command;
}

function changed(scenario: Scenario, result: Result<null>): string[] {
  return result.ok ? formatRecords(scenario) : outcome(result);
}

function createTopic(scenario: Scenario, name: string, replicas: readonly string[]): string[] {
  const assignments = replicas.map((word, partition) => ({ partition, brokerIds: word.split(',').map(Number) }));
  const [created] = scenario.createTopics([{ name, assignments }]).topics;
  return created?.result.ok === true
    ? formatRecords(scenario)
    : outcome(created?.result ?? failure('INVALID_REQUEST', ''));
}

function wait(scenario: Scenario, ms: number): string[] {
  scenario.nowMs += ms;
  const expired = scenario.sessions.expired(scenario.image, scenario.nowMs);
  return expired.flatMap((broker) => {
    scenario.fence(broker.id, expired);
    return formatRecords(scenario);
  });
}

function alter(scenario: Scenario, name: string, options: ReadonlyMap<string, string | undefined>): string[] {
  const [, topicName = '', index = ''] = /^(.*)-(\d+)$/.exec(name) ?? [];
  const topic = scenario.image.topicByName(topicName);
  const state = topic?.partition(Number(index));
  const epochs = new Map(
    (options.get('member-epochs') ?? '').split(',').map((pair) => pair.split(':').map(Number) as [number, number]),
  );
  const number = (key: string, otherwise: number) => Number(options.get(key) ?? otherwise);
  const brokerId = number('by', 0);
  const response = scenario.commit(
    alterPartition(
      scenario.image,
      {
        principal: 'User:broker',
        brokerId,
        brokerEpoch: number('epoch', scenario.epochOf(brokerId)),
        topics: [
          {
            topicId: topic?.id ?? 'AAAAAAAAAAAAAAAAAAAABQ',
            partitions: [
              {
                partition: Number(index),
                leaderEpoch: number('leader-epoch', state?.leaderEpoch ?? 0),
                partitionEpoch: number('partition-epoch', state?.partitionEpoch ?? 0),
                newIsr: (options.get('isr') ?? '')
                  .split(',')
                  .map(Number)
                  .map((id) => ({ brokerId: id, brokerEpoch: epochs.get(id) ?? scenario.epochOf(id) })),
                leaderRecoveryState: options.has('recovering') ? 'RECOVERING' : 'RECOVERED',
                minInsyncReplicas: number('min-isr', minInsyncReplicasOf(scenario.image, topicName, scenario.defaults)),
              },
            ],
          },
        ],
      },
      { defaults: scenario.defaults },
    ),
  );
  if (!response.ok) return outcome(response);
  return [...outcome(response.value.topics[0]?.partitions[0]?.result ?? response), ...formatRecords(scenario)];
}

function outcome(result: Result<unknown>): string[] {
  return [result.ok ? `ok ${fields(result.value as object)}` : `${result.error.code}: ${result.error.message}`];
}

/** Formats the records of the last decision, with the resulting state of their partitions. */
function formatRecords(scenario: Scenario): string[] {
  return scenario.lastRecords.map(
    (record) =>
      `+ ${balancingText(scenario, record) ?? remoteLogText(scenario, record) ?? mirrorText(scenario, record) ?? recordText(scenario, record)}`,
  );
}

function recordText(scenario: Scenario, record: MetadataRecord): string {
  if (record.type === 'PartitionRecord' || record.type === 'PartitionChangeRecord') {
    const topic = scenario.image.topicById(record.topicId);
    const state = topic?.partition(record.partitionId);
    const changed = record.type === 'PartitionRecord' ? 'new' : Object.keys(record).slice(3).join();
    const name = `${topic?.name}-${record.partitionId}`;
    if (state === undefined) return name;
    const { leader, isr, replicas, directories, leaderEpoch, partitionEpoch, leaderRecoveryState } = state;
    const eligible = eligibleText(state);
    const dirs = `dirs ${directories.map(nameOf).join()}`;
    const recovery = leaderRecoveryState === 'RECOVERED' ? '' : ' RECOVERING';
    const moving = movingText(state);
    return `${name} (${changed}): leader ${leader} isr ${isr.join() || '-'}${eligible} of ${replicas.join()}${moving} ${dirs} epochs ${leaderEpoch}/${partitionEpoch}${recovery}`;
  }
  const { type, ...rest } = record;
  return `${type.replace('Record', '')} ${fields(rest)}`;
}

const QUIET_FIELDS = ['listeners', 'features', 'incarnationId', 'inControlledShutdown', 'logDirectories'];

function eligibleText({ elr, lastKnownElr }: PartitionState): string {
  return `${elr.length === 0 ? '' : ` elr ${elr.join()}`}${lastKnownElr.length === 0 ? '' : ` last ${lastKnownElr.join()}`}`;
}

function fields(value: object): string {
  return Object.entries(value)
    .filter(([key, each]) => !QUIET_FIELDS.includes(key) || each === true)
    .map(([key, each]) => `${key} ${key.endsWith('Id') && typeof each === 'string' ? nameOf(each) : String(each)}`)
    .join(', ');
}
