// Runs one consumer group member in its own process, with any client, and records its assignment and its records.
import { spawn, type ChildProcessByStdio } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { kafkaClassPath, python } from '../prerequisites.ts';
import { expect, until, withDetails } from '../process.ts';
import { javaToolSecurity, librdkafkaSecurity } from '../secured/client-security.ts';

type Command = [command: string, args: string[]];
type Settings = Record<string, string | number | boolean>;

/** A record that a member has received. */
export interface MemberRecord {
  partition: number;
  offset: number;
  value: string;
}

/** A line that a member prints: a record or its new assignment. */
export type MemberLine = (MemberRecord & { assigned?: undefined }) | { assigned: number[] };

const script =
  (name: string) =>
  (bootstrap: string, topic: string, group: string): Command => [
    process.execPath,
    [join(import.meta.dirname, name), bootstrap, topic, group],
  ];

/** kcat's balanced consumer: partition, offset and value on stdout, assignments on stderr. */
function kcat(bootstrap: string, topic: string, group: string): Command {
  const settings = [
    'auto.offset.reset=earliest',
    'session.timeout.ms=10000',
    'heartbeat.interval.ms=500',
    'auto.commit.interval.ms=300',
    'check.crcs=true',
  ];
  const args = ['-b', bootstrap, '-G', group, '-u', '-f', '%p %o %s\n', ...settings.flatMap((each) => ['-X', each])];
  return ['kcat', [...args, topic]];
}

function rowOfKcat(line: string) {
  const [partition, offset] = line.split(' ', 2);
  const value = line.slice(partition!.length + offset!.length + 2);
  return { partition: Number(partition), offset: Number(offset), value };
}

/** Command and arguments of a member, by client. */
const memberClients = {
  kafkajs: script('kafkajs-member.ts'),
  platformatic: script('platformatic-member.ts'),
  kcat,
};

/** librdkafka, by default as a KIP-848 member; kcat's version is too old for that. */
function librdkafka(bootstrap: string, topic: string, group: string, set: Settings): Command {
  const settings = JSON.stringify({ ...librdkafkaSecurity(), ...set });
  return [python(), [join(import.meta.dirname, 'consumer.py'), bootstrap, topic, group, settings]];
}

/** Java's console consumer as a member of the KIP-848 protocol. It does not report its assignment. */
function java(bootstrap: string, topic: string, group: string): Command {
  const printed = ['print.partition=true', 'print.offset=true'].flatMap((each) => ['--formatter-property', each]);
  const consumed = ['group.protocol=consumer', 'auto.commit.interval.ms=300'];
  const properties = consumed.flatMap((each) => ['--consumer-property', each]);
  const jvm = ['-Xmx256m', '-XX:TieredStopAtLevel=1', '-cp', kafkaClassPath()];
  const args = [
    '--bootstrap-server',
    bootstrap,
    ...javaToolSecurity(),
    '--topic',
    topic,
    '--group',
    group,
    '--from-beginning',
  ];
  return ['java', [...jvm, 'org.apache.kafka.tools.consumer.ConsoleConsumer', ...args, ...printed, ...properties]];
}

/** Parses a record line of the console consumer, which also prints advice about its options. */
function rowOfJava(line: string) {
  const row = /^Partition:(\d+)\tOffset:(\d+)\t(.*)$/.exec(line);
  return row === null ? undefined : { partition: Number(row[1]), offset: Number(row[2]), value: row[3]! };
}

/** Members of the KIP-848 protocol, by client. */
const consumerClients = { librdkafka, java };
export type MemberClient = keyof typeof memberClients | keyof typeof consumerClients;

const rowsOf: Partial<Record<MemberClient, (line: string) => MemberLine | undefined>> = {
  kcat: rowOfKcat,
  java: rowOfJava,
};

/** kcat exits when it briefly has no broker connection at all, and must then be restarted. */
const gaveUp = /brokers are down: terminating/;

/** A member of a consumer group in its own process. */
export interface GroupMember {
  readonly client: MemberClient;
  assigned: number[];
  readonly records: MemberRecord[];
  hasLeft: boolean;
  isGone: boolean;
  /** How the process ended, once it has. */
  ended?: string;
  /** The end of what the client has logged. */
  readonly output: string;
  stop: () => Promise<void>;
  kill: () => void;
}

/**
 * Starts a member. `records` collects the records it receives, and `assigned` is its latest assignment. `set` adds
 * settings to the client `librdkafka`.
 */
export function startMember(
  client: MemberClient,
  { bootstrap, topic, group, set = {} }: { bootstrap: string; topic: string; group: string; set?: Settings },
) {
  const [command, args] = { ...memberClients, ...consumerClients }[client](bootstrap, topic, group, set);
  const member: GroupMember = {
    client,
    assigned: [],
    records: [],
    get output() {
      return output;
    },
    hasLeft: false,
    isGone: false,
    stop,
    kill,
  };
  let output = '';
  let isWanted = true;
  let child: ChildProcessByStdio<null, Readable, Readable>;

  function start() {
    output = '';
    child = spawn(command, args, { stdio: ['ignore', 'pipe', 'pipe'] });
    const { stdout } = child;
    // A killed member can leave an incomplete line, which readline reports when the stream ends.
    createInterface({ input: stdout }).on('line', (line) => stdout.readableEnded || onLine(line));
    createInterface({ input: child.stderr }).on('line', onErrorLine);
    child.once('close', (code, signal) => {
      if (isWanted && code === 1 && gaveUp.test(output)) return start();
      member.ended = `ended with ${code ?? signal}:\n${output}`;
    });
  }

  function onLine(line: string) {
    const row: MemberLine | undefined = (rowsOf[client] ?? JSON.parse)(line);
    if (row === undefined) output += `${line}\n`;
    else if (row.assigned === undefined) member.records.push(row);
    else member.assigned = row.assigned;
  }

  function onErrorLine(line: string) {
    output = `${output}${line}\n`.slice(-3_000);
    const rebalanced = /rebalanced \(memberid [^)]*\): (assigned|revoked): (.*)$/.exec(line);
    if (rebalanced === null) return;
    const partitions = [...rebalanced[2]!.matchAll(/\[(\d+)\]/g)].map(([, partition]) => Number(partition));
    member.assigned = rebalanced[1] === 'assigned' ? partitions : [];
  }

  /** Sends SIGTERM, so that the member leaves the group, and waits for its exit. */
  async function stop() {
    isWanted = false;
    child.kill('SIGTERM');
    await until(`a member by ${client} to leave`, 30_000, () => child.exitCode !== null || child.signalCode !== null);
    // On SIGTERM the Java consumer leaves the group and exits with 143.
    expect(
      [0, 143].includes(child.exitCode!),
      `a member by ${client} ended with ${child.exitCode ?? child.signalCode}:\n${output}`,
    );
    member.assigned = [];
    member.hasLeft = true;
    member.isGone = true;
  }

  function kill() {
    isWanted = false;
    member.isGone = true;
    child.kill('SIGKILL');
  }

  start();
  return member;
}

/** Waits until all partitions are assigned and every member has at least one. */
export async function shared(members: readonly GroupMember[], partitions: number, timeoutMs: number) {
  const describe = () => members.map(({ assigned, ended }) => ended ?? `[${assigned}]`).join(' and ');
  await until(`${members[0]!.client}: ${members.length} members to share ${partitions} partitions`, timeoutMs, () => {
    const all = members.flatMap(({ assigned }) => assigned);
    const areAllAssigned = members.every(({ assigned }) => assigned.length > 0);
    return areAllAssigned && all.length === partitions && new Set(all).size === partitions;
  }).catch((error: Error) => {
    throw withDetails(error, `they have ${describe()}\n${members.map(({ output }) => output).join('\n---\n')}`);
  });
}
