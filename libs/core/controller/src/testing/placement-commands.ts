import type { PartitionState } from '@milena/metadata';
import { failure, ZERO_UUID, type Result } from '@milena/model';
import { unregisterBroker } from '../cluster/unregister-broker';
import { alterPartitionReassignments } from '../partitions/alter-partition-reassignments';
import type { PartitionOutcomes } from '../partitions/decision-part';
import { assignDirectories } from '../partitions/assign-directories';
import { electLeaders } from '../partitions/elect-leaders';
import type { Scenario } from './scenario';

const REQUEST_DEFAULTS = { principal: 'User:alice', timeoutMs: 1000, validateOnly: false };

/** Transcript command: `TOPIC-P 1,2 [same-factor]` starts a reassignment, `TOPIC-P` alone cancels it. */
export function reassign(scenario: Scenario, name: string, [replicas, ...flags]: readonly string[]): Result<null> {
  const { topic, partition } = partitionNamed(name);
  const target = replicas === undefined ? undefined : numbers(replicas);
  const request = {
    ...REQUEST_DEFAULTS,
    topics: [{ name: topic, partitions: [{ partition, target }] }],
    allowReplicationFactorChange: !flags.includes('same-factor'),
  };
  const [outcome] = named(scenario.commit(alterPartitionReassignments(scenario.image, request, scenario)));
  return outcome?.result ?? failure('UNKNOWN_SERVER_ERROR', 'no outcome');
}

/**
 * Transcript command: `preferred|unclean` elections for the named partitions, or for all. Returns the outcomes by name.
 */
export function elect(scenario: Scenario, type: string, names: readonly string[]): readonly NamedOutcome[] {
  const topics = names.map(partitionNamed).map(({ topic, partition }) => ({ name: topic, partitions: [partition] }));
  const electionType = type === 'unclean' ? ('UNCLEAN' as const) : ('PREFERRED' as const);
  const request = { ...REQUEST_DEFAULTS, electionType, topics: names.length === 0 ? undefined : topics };
  return named(
    scenario.commit(electLeaders(scenario.image, request, { defaults: scenario.defaults, logsOf: () => [] })),
  );
}

/** Transcript command: unregisters a broker. */
export function unregister(scenario: Scenario, broker: string): Result<null> {
  const { image, defaults } = scenario;
  return scenario.commit(
    unregisterBroker(image, { ...REQUEST_DEFAULTS, brokerId: Number(broker) }, { defaults, voterIds: [] }),
  ).result;
}

/** Transcript command `BROKER TOPIC-P=DIRECTORY ...`: a broker reports the log directories of its replicas. */
function assign(scenario: Scenario, broker: string, words: readonly string[]): Result<null> {
  const assignments = words.map((word) => {
    const [name = '', directory = ''] = word.split('=');
    const { topic, partition } = partitionNamed(name);
    const topicId = scenario.image.topicByName(topic)?.id ?? ZERO_UUID;
    return { topicId, partition, directoryId: scenario.directoryOf(directory) };
  });
  const brokerId = Number(broker);
  const sender = { principal: 'User:broker', brokerId, brokerEpoch: scenario.epochOf(brokerId) };
  return scenario.commit(assignDirectories(scenario.image, { ...sender, assignments }, scenario));
}

/** The replica placement commands of transcripts that have a single outcome, by command name. */
export const PLACEMENTS: Readonly<
  Record<string, (scenario: Scenario, target: string, words: readonly string[]) => Result<null>>
> = { assign, reassign, cancel: reassign, unregister };

/** Formats a partition's adding and removing replicas; empty if there are none. */
export function movingText({ addingReplicas, removingReplicas }: PartitionState): string {
  const adding = addingReplicas.length === 0 ? '' : ` adding ${addingReplicas.join()}`;
  return removingReplicas.length === 0 ? adding : `${adding} removing ${removingReplicas.join()}`;
}

/** The result for one partition, with its `topic-partition` name. */
export interface NamedOutcome {
  readonly name: string;
  readonly result: Result<null>;
}

function named({ topics }: PartitionOutcomes): readonly NamedOutcome[] {
  return topics.flatMap(({ name, partitions }) =>
    partitions.map(({ partition, result }) => ({ name: `${name}-${partition}`, result })),
  );
}

function partitionNamed(name: string): { topic: string; partition: number } {
  const [, topic = '', index = ''] = /^(.*)-(\d+)$/.exec(name) ?? [];
  return { topic, partition: Number(index) };
}

function numbers(word: string): readonly number[] {
  return word === '' ? [] : word.split(',').map(Number);
}
