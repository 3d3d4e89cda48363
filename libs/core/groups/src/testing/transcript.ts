import { producerId, type ErrorName } from '@milena/model';
import { consumerAssignment } from '@milena/kafka-protocol';
import type { ConsumerHeartbeatRequest } from '../consumer-groups/consumer-heartbeat';
import type { GroupSettings } from '../group-settings';
import { Scenario } from './scenario';
import { applicationOf } from './streams-application';

const SETTING_NAMES: Readonly<Record<string, keyof GroupSettings>> = {
  delay: 'initialRebalanceDelayMs',
  max: 'membersMax',
  retention: 'offsetsRetentionMs',
  check: 'retentionCheckMs',
};

/**
 * Runs a transcript and returns it with the actual outputs. Lines that start with `> ` are commands; the lines below
 * each, up to an empty line, are its output. Everything else is prose. Clients are named and remember their member id,
 * generation or epoch, and assignment; options override those.
 *
 * Coordinator and cluster:
 * - `coordinator [delay=] [max=] [retention=] [check=]` starts afresh; `failover` (same options) reloads the log
 * - `topics NAME-COUNT...` sets the topics; `topic-deleted TOPIC`
 * - `wait MS`; `jump MS` moves the wall clock; `hold` leaves writes uncommitted until `release [ERROR]`
 * - `describe GROUP`; `list [states=] [types=]`; `delete GROUP`
 *
 * Classic groups:
 * - `join GROUP NAME [member=] [instance=] [protocols=a,b] [topics=a,b] [session=] [rebalance=] [type=]
 *   [known] [no-skip]`
 * - `sync GROUP NAME [generation=] [member=] [instance=] [protocol=] [assign=NAME:text,...]`
 * - `heartbeat GROUP NAME [generation=] [member=] [instance=]`; `leave GROUP NAME... [instance=]`
 *
 * Offsets:
 * - `commit GROUP NAME TOPIC-P=OFFSET... [generation=] [member=] [instance=] [keep=] [text=] [version=] [producer=]`
 * - NAME `-` commits as a non-member
 * - `producer=` sends TxnOffsetCommit, which is pending until `end-transaction PRODUCER commit|abort`
 * - `fetch GROUP [TOPIC-P...]`; `delete-offsets GROUP TOPIC-P...`
 *
 * Consumer groups (KIP-848; a member's id is its name):
 * - `consume GROUP NAME [topics=] [pattern=] [instance=] [assignor=] [rebalance=]` joins
 * - `beat GROUP NAME [epoch=] [topics=] [owned] [denied=]`: `owned` reports partitions; ACLs hide `denied=` topics
 * - `quit GROUP NAME [instance=] [away]`; `consumers GROUP` describes; `interval MS` sets the assignment interval
 *
 * Share groups:
 * - `share GROUP NAME [topics=] [epoch=]` joins or heartbeats; `unshare GROUP NAME` leaves
 * - `states GROUP TOPIC-P...` reports initialized share state
 *
 * Streams groups:
 * - `application GROUP SUBTOPOLOGY... [epoch=]` sets the topology, in the syntax of `applicationOf`
 * - `thread GROUP NAME PROCESS [instance=] [endpoint=]` joins; `halt GROUP NAME [instance=] [away]` leaves
 * - `tick GROUP NAME [epoch=] [has] [stop]`: `has` reports owned tasks, `stop` requests an application shutdown
 * - `tasks GROUP` describes
 * - `streams [delay=] [interval=] [copies=]` sets the initial delay, assignment interval and standby replicas
 */
export function playTranscript(text: string): string {
  const output: string[] = [];
  let scenario = new Scenario();
  for (const block of text.split('\n\n')) {
    const lines = block.split('\n');
    if (!lines[0]?.startsWith('> ')) {
      output.push(block);
      continue;
    }
    const played = lines
      .filter((line) => line.startsWith('> '))
      .flatMap((line) => {
        const command = new Command(line.slice(2).split(' '));
        if (command.name === 'coordinator') scenario = new Scenario(command.settings());
        else run(scenario, command);
        return [line, ...scenario.lines.splice(0).map((each) => `  ${each}`)];
      });
    output.push(played.join('\n'));
  }
  return `${output.join('\n\n').trimEnd()}\n`;
}

class Command {
  readonly name: string;
  readonly target: string;
  /** Positional arguments: words without an equals sign, and those that name a partition. */
  readonly words: string[] = [];
  readonly #options = new Map<string, string>();

  constructor([name = '', ...rest]: readonly string[]) {
    this.name = name;
    for (const word of rest) {
      const [key = '', value] = word.split('=');
      if (value === undefined || /-\d+$/.test(key)) this.words.push(word);
      else this.#options.set(key, value);
    }
    this.target = this.words.shift() ?? '';
  }

  text<K extends string>(option: string, as: K): Partial<Record<K, string>> {
    const value = this.#options.get(option);
    return value === undefined ? {} : ({ [as]: value } as Partial<Record<K, string>>);
  }

  number<K extends string>(option: string, as: K): Partial<Record<K, number>> {
    const value = this.#options.get(option);
    return value === undefined ? {} : ({ [as]: Number(value) } as Partial<Record<K, number>>);
  }

  list(option: string): string[] {
    const value = this.#options.get(option);
    return value === undefined || value === '' ? [] : value.split(',');
  }

  has(word: string): boolean {
    return this.words.includes(word);
  }

  settings(): Partial<GroupSettings> {
    const words = this.target === '' ? [] : [this.target];
    if (words.length > 0) throw new Error(`unknown setting ${this.target}`);
    return Object.assign({}, ...Object.entries(SETTING_NAMES).map(([word, key]) => this.number(word, key)));
  }
}

function run(scenario: Scenario, command: Command): void {
  const { target: groupId, words } = command;
  const [name = ''] = words;
  const { memberId, generationId } = scenario.client(name);
  const claim = {
    groupId,
    memberId,
    ...command.text('member', 'memberId'),
    ...command.text('instance', 'groupInstanceId'),
  };
  const member = { ...claim, generationId, ...command.number('generation', 'generationId') };
  switch (command.name) {
    case 'join':
      return scenario.join(name, {
        ...claim,
        topics: command.list('topics'),
        requiresKnownMemberId: command.has('known'),
        supportsSkippingAssignment: !command.has('no-skip'),
        ...command.text('type', 'protocolType'),
        ...command.number('session', 'sessionTimeoutMs'),
        ...command.number('rebalance', 'rebalanceTimeoutMs'),
        ...(command.list('protocols').length === 0 ? {} : { protocols: protocols(command.list('protocols')) }),
      });
    case 'sync': {
      const assignments = command.list('assign').map((given) => {
        const [to = '', text = ''] = given.split(':');
        return { memberId: scenario.client(to).memberId, assignment: assignmentOf(text) };
      });
      return scenario.sync(name, { ...member, ...command.text('protocol', 'protocolName'), assignments });
    }
    case 'heartbeat':
      return scenario.heartbeat(name, member);
    case 'leave': {
      const members = words.map((each) => ({ memberId: scenario.client(each).memberId }));
      const instances = command.list('instance').map((groupInstanceId) => ({ memberId: '', groupInstanceId }));
      return scenario.leave({ groupId, members: [...members, ...instances] });
    }
    case 'commit': {
      const metadata = command.list('text')[0] ?? '';
      const topics = byTopic(words.slice(1), (partition, offset) => {
        return { partition, offset: Number(offset), leaderEpoch: -1, metadata };
      });
      const keep = command.number('keep', 'retentionTimeMs');
      const { version = 9 } = command.number('version', 'version');
      const { producer } = command.number('producer', 'producer');
      const transactional =
        producer === undefined ? {} : { transaction: { producerId: producerId(producer), producerEpoch: 0 } };
      return scenario.commit(name, { ...member, ...keep, ...transactional, knowsMemberEpochs: version >= 9, topics });
    }
    case 'consume':
    case 'beat':
    case 'quit':
      return scenario.consume(name, { groupId, ...heartbeat(scenario, command, name) });
    case 'share':
    case 'unshare':
      return scenario.share(name, {
        groupId,
        ...command.number('epoch', 'memberEpoch'),
        ...(command.list('topics').length === 0 ? {} : { topicNames: command.list('topics') }),
        ...(command.name === 'unshare' ? { memberEpoch: -1 } : {}),
      });
    case 'thread':
    case 'tick':
    case 'halt':
      return scenario.stream(name, { groupId, ...streamsHeartbeatFields(command) });
    default:
      return administer(scenario, command);
  }
}

/** Builds the heartbeat fields for a `thread`, `tick` or `halt` command. */
function streamsHeartbeatFields(command: Command): Omit<Parameters<Scenario['stream']>[1], 'groupId'> {
  const { host } = command.text('endpoint', 'host');
  const text = {
    ...command.number('epoch', 'memberEpoch'),
    ...command.text('instance', 'instanceId'),
    ...(host === undefined ? {} : { userEndpoint: { host, port: 80 } }),
    saysTasks: command.has('has'),
    shutsDown: command.has('stop'),
  };
  if (command.name === 'halt') return { ...text, memberEpoch: command.has('away') ? -2 : -1 };
  const [, process = ''] = command.words;
  return command.name === 'thread' ? { ...text, joins: process } : text;
}

/** Builds the heartbeat fields for a `consume`, `beat` or `quit` command. */
function heartbeat(scenario: Scenario, command: Command, name: string): Partial<ConsumerHeartbeatRequest> {
  const topics = command.list('topics');
  const text = {
    ...command.number('epoch', 'memberEpoch'),
    ...command.text('instance', 'instanceId'),
    ...command.text('assignor', 'serverAssignor'),
    ...command.text('pattern', 'topicPattern'),
    mayDescribe: (topic: string) => !command.list('denied').includes(topic),
    ...(topics.length === 0 ? {} : { topicNames: topics }),
  };
  if (command.name === 'quit') return { ...text, memberEpoch: command.has('away') ? -2 : -1 };
  if (command.name === 'beat')
    return { ...text, ...(command.has('owned') ? { owned: scenario.consumer(name).assigned } : {}) };
  const joining = { memberEpoch: 0, rebalanceTimeoutMs: 5_000, topicNames: topics, owned: new Map() };
  return { ...joining, ...command.number('rebalance', 'rebalanceTimeoutMs'), ...text };
}

function assignmentOf(text: string): Buffer {
  if (!/-\d/.test(text)) return Buffer.from(text);
  const assignedPartitions = byTopic(text.split('+'), (partition) => partition);
  return consumerAssignment.encode(0, { assignedPartitions });
}

function administer(scenario: Scenario, command: Command): void {
  const { target, words } = command;
  switch (command.name) {
    case 'fetch':
      return scenario.fetch({
        groupId: target,
        ...(words.length === 0 ? {} : { topics: byTopic(words, (index) => index) }),
      });
    case 'describe':
      return scenario.describe(target);
    case 'list':
      return scenario.list(command.list('states'), command.list('types'));
    case 'delete':
      return scenario.deleteGroup(target);
    case 'delete-offsets':
      return scenario.deleteOffsets({ groupId: target, topics: byTopic(words, (index) => index) });
    case 'end-transaction':
      return scenario.endTransaction(Number(target), command.has('abort') ? 'abort' : 'commit');
    case 'topic-deleted':
      return scenario.topicsDeleted([target]);
    case 'states':
      return scenario.shareStatesInitialized(
        target,
        byTopic(words, (index) => index),
      );
    case 'consumers':
      return scenario.describeConsumers(target);
    case 'tasks':
      return scenario.describeStreams(target);
    case 'application': {
      const { epoch = 0 } = command.number('epoch', 'epoch');
      return scenario.threads.setApplication(target, applicationOf(words, epoch));
    }
    case 'streams':
      scenario.streamsTimes = {
        ...scenario.streamsTimes,
        ...command.number('delay', 'initialRebalanceDelayMs'),
        ...command.number('interval', 'assignmentIntervalMs'),
        ...command.number('copies', 'standbyReplicas'),
      };
      return;
    case 'topics':
      return scenario.setTopics(
        new Map([target, ...words].map((word) => [word.replace(/-\d+$/, ''), Number(/\d+$/.exec(word)?.[0])])),
      );
    case 'interval':
      scenario.consumerTimes = { ...scenario.consumerTimes, assignmentIntervalMs: Number(target) };
      return;
    case 'wait':
      return scenario.wait(Number(target));
    case 'jump':
      scenario.wallJumpMs += Number(target);
      return;
    case 'hold':
      scenario.isHolding = true;
      return;
    case 'release':
      return scenario.release(target === '' ? undefined : (target as ErrorName));
    case 'failover':
      return scenario.failover(command.settings());
    default:
      throw new Error(`unknown command ${command.name}`);
  }
}

function protocols(names: readonly string[]) {
  return names.map((name) => ({ name, metadata: Buffer.alloc(0) }));
}

function byTopic<T>(words: readonly string[], of: (partition: number, value: string) => T) {
  return words.map((word) => {
    const [key = '', value = ''] = word.split('=');
    const dash = key.lastIndexOf('-');
    return { topic: key.slice(0, dash), partitions: [of(Number(key.slice(dash + 1)), value)] };
  });
}
