import type { Result } from '@milena/model';
import { alterConfigs } from '../configs/alter-configs';
import { incrementalAlterConfigs } from '../configs/incremental-alter-configs';
import { Scenario } from '../testing/scenario';
import { createPartitions } from './create-partitions';
import { deleteTopics, type TopicReference } from './delete-topics';

const KEY = 'schema.registry.topic.protected';
const REQUEST = { principal: 'User:alice', timeoutMs: 1000, validateOnly: false };
const codeOf = ([first]: readonly { result: Result<null> }[]) => (first!.result.ok ? 'NONE' : first!.result.error.code);

function setUp(name: string) {
  const scenario = new Scenario();
  scenario.start(1);
  scenario.createTopics([{ name, configs: [{ name: 'cleanup.policy', value: 'compact' }] }]);
  const resource = { type: 'TOPIC', name } as const;
  const remove = (topic: TopicReference) =>
    codeOf(scenario.commit(deleteTopics(scenario.image, { ...REQUEST, topics: [topic] }, scenario)).topics);
  const set = (key: string, value?: string) => {
    const changes = [{ name: key, value, operation: value === undefined ? 'DELETE' : 'SET' } as const];
    const request = { ...REQUEST, resources: [{ resource, changes }] };
    return codeOf(scenario.commit(incrementalAlterConfigs(scenario.image, request, scenario)).resources);
  };
  return {
    set,
    deleteByName: () => remove({ name }),
    deleteById: () => remove({ topicId: scenario.image.topicByName(name)!.id }),
    addPartition() {
      const request = { ...REQUEST, topics: [{ name, count: 9, assignments: undefined }] };
      return codeOf(
        scenario.commit(createPartitions(scenario.image, request, { defaults: scenario.defaults, draw: () => 0 }))
          .topics,
      );
    },
    replaceConfigs() {
      const request = { ...REQUEST, resources: [{ resource, entries: [{ name: 'retention.ms', value: '1' }] }] };
      return codeOf(scenario.commit(alterConfigs(scenario.image, request, scenario)).resources);
    },
  };
}

describe.each<[string, (topic: ReturnType<typeof setUp>) => string]>([
  ['a deletion by name', (topic) => topic.deleteByName()],
  ['a deletion by id', (topic) => topic.deleteById()],
  ['a new partition', (topic) => topic.addPartition()],
  ['a replacement of all configs', (topic) => topic.replaceConfigs()],
  ['the removal of the protection', ({ set }) => set(KEY)],
  ['the default cleanup.policy', ({ set }) => set('cleanup.policy')],
  ['a cleanup.policy with retention and DeleteRecords', ({ set }) => set('cleanup.policy', 'compact,delete')],
  ['an unclean election', ({ set }) => set('unclean.leader.election.enable', 'TRUE')],
])('%s', (_, change) => {
  it('is rejected for a protected topic of any name, until the protection is set to false', () => {
    const topic = setUp('my-schemas');
    expect([topic.set(KEY, 'true'), change(topic)]).toEqual(['NONE', 'POLICY_VIOLATION']);
    expect([topic.set(KEY, 'false'), change(topic)]).toEqual(['NONE', 'NONE']);
  });

  it('is allowed for the `_schemas` of another registry', () => {
    expect(change(setUp('_schemas'))).toBe('NONE');
  });
});

it('allows harmless configs on a protected topic, but no schema validation', () => {
  const { set } = setUp('my-schemas');
  const codes = [
    set(KEY, 'true'),
    set('max.message.bytes', '2000000'),
    set('confluent.value.schema.validation', 'true'),
  ];
  expect(codes).toEqual(['NONE', 'NONE', 'INVALID_CONFIG']);
});
