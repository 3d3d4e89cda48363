import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { offset } from '@milena/model';
import { ALL_EPOCHS_MIRRORED } from './producer-state';
import type { ReplicaEvent, ReplicaFacts } from './replica-events';
import { ModelReplica, partitionChanged } from './testing/model-replica';

const dir = join(__dirname, '..', 'testdata');

/** The arguments of a command: `name=value`, or a name alone. */
type Arguments = ReadonlyMap<string, string>;

function changedFacts(facts: ReplicaFacts, [name, value]: readonly [string, string]): ReplicaFacts {
  const remoteLog = { endOffset: offset(0), isContinued: true, hasLostMarkers: false, ...facts.remoteLog };
  const changes: Readonly<Record<string, () => Partial<ReplicaFacts>>> = {
    'missing-records': () => ({ hasMissingRecords: true }),
    'allows-unclean': () => ({ allowsUncleanElection: true }),
    mirror: () => ({ topicFirstLocalEpoch: ALL_EPOCHS_MIRRORED }),
    'writable-from': () => ({ topicFirstLocalEpoch: Number(value) }),
    'no-mirror': () => ({ topicFirstLocalEpoch: undefined }),
    'remote-end': () => ({ isTiered: true, remoteLog: { ...remoteLog, endOffset: offset(Number(value)) } }),
    continues: () => ({ remoteLog: { ...remoteLog, isContinued: value === 'yes' } }),
    'lost-markers': () => ({ remoteLog: { ...remoteLog, hasLostMarkers: true } }),
  };
  return { ...facts, ...changes[name]!() };
}

function eventOf(command: string, args: Arguments): ReplicaEvent {
  const number = (name: string) => (args.has(name) ? Number(args.get(name)) : undefined);
  const epoch = number('epoch') ?? -1;
  const truncateTo = number('truncate-to');
  const events: Readonly<Record<string, ReplicaEvent>> = {
    'partition-changed': partitionChanged({
      leader: number('leader') ?? -1,
      epoch,
      isUnclean: args.has('unclean'),
      truncation:
        truncateTo === undefined ? undefined : { leaderEpoch: number('in-epoch') ?? epoch, offset: truncateTo },
      missedEndOffset: number('missed-end'),
    }),
    'topic-changed': { kind: 'topic-changed', leaderEpoch: epoch },
    recovered: { kind: 'recovered', markers: args.has('markers') ? [Buffer.alloc(1)] : [] },
    'directory-failed': { kind: 'directory-failed' },
    closed: { kind: 'closed', error: 'UNKNOWN_TOPIC_OR_PARTITION' },
  };
  return events[command]!;
}

/** Returns the transcript with the actual output below each command. */
function play(transcript: string): string {
  const replica = new ModelReplica();
  const played = transcript.split('\n').flatMap((line) => {
    if (!line.startsWith('> ')) return line === '' || line.startsWith('#') ? [line] : [];
    const [command = '', ...words] = line.slice(2).split(' ');
    const args: Arguments = new Map(words.map((word) => [word.split('=')[0]!, word.split('=')[1] ?? '']));
    if (command === 'given') {
      replica.facts = [...args].reduce(changedFacts, replica.facts);
      return [line];
    }
    const how = args.has('disk-full-at') ? 'full' : 'broken';
    replica.fault = { how, hits: ({ kind }) => kind === args.get(`disk-${how}-at`) };
    return [line, ...replica.send(eventOf(command, args))];
  });
  return played.join('\n');
}

describe('transcripts', () => {
  it.each(readdirSync(dir).filter((name) => name.endsWith('.txt')))('%s', (name) => {
    const expected = readFileSync(join(dir, name), 'utf8');
    if (process.env.REWRITE === '1') writeFileSync(join(dir, name), play(expected));
    else expect(play(expected)).toBe(expected);
  });
});
