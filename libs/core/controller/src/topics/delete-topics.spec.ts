import { NO_OFFSET } from '@milena/model';
import { idNamed, Scenario } from '../testing/scenario';
import { deleteTopics, type TopicReference } from './delete-topics';

function setUp(defaults = {}) {
  const scenario = new Scenario(defaults);
  scenario.start(1);
  scenario.createTopics([{ name: 'a', configs: [{ name: 'k', value: 'v' }] }, { name: 'b' }]);
  const remove = (...topics: TopicReference[]) =>
    scenario.commit(deleteTopics(scenario.image, { principal: 'User:alice', topics, timeoutMs: 1 }, scenario));
  const idOf = (name: string) => scenario.image.topicByName(name)!.id;
  return { scenario, remove, idOf };
}

describe('deleting topics', () => {
  it('deletes by name and by id, and returns both', () => {
    const { scenario, remove, idOf } = setUp();
    const ids = [idOf('a'), idOf('b')];
    const { topics, metadataOffset } = remove({ name: 'a' }, { topicId: ids[1]! });
    expect(topics).toMatchObject([
      { name: 'a', topicId: ids[0], result: { ok: true } },
      { name: 'b', topicId: ids[1], result: { ok: true } },
    ]);
    expect(metadataOffset).toBe(scenario.image.provenance.offset);
    expect(scenario.image.topicCount).toBe(0);
    expect([...scenario.image.configuredResources()]).toEqual([]);
  });

  it('lets a name be used again at once, with another id', () => {
    const { scenario, remove, idOf } = setUp();
    const before = idOf('a');
    remove({ name: 'a' });
    scenario.createTopics([{ name: 'a' }]);
    expect(idOf('a')).not.toBe(before);
  });

  it('rejects unknown topics and invalid references, and deletes the other topics', () => {
    const { scenario, remove, idOf } = setUp();
    const { topics } = remove(
      { name: 'nosuch' },
      { topicId: idNamed('nosuch') },
      {},
      { name: 'a', topicId: idOf('a') },
      { name: 'a' },
    );
    expect(topics.map(({ result }) => (result.ok ? 'ok' : result.error.code))).toEqual([
      'UNKNOWN_TOPIC_OR_PARTITION',
      'UNKNOWN_TOPIC_ID',
      'INVALID_REQUEST',
      'INVALID_REQUEST',
      'ok',
    ]);
    expect([...scenario.image.topics()].map(({ name }) => name)).toEqual(['b']);
  });

  it('does not delete a topic that appears more than once, by name or id, and returns one error', () => {
    const { scenario, remove, idOf } = setUp();
    const byBoth = remove({ name: 'a' }, { topicId: idOf('a') }, { name: 'b' }, { name: 'b' }).topics;
    expect(byBoth).toMatchObject([
      { name: 'a', topicId: idOf('a'), result: { error: { code: 'INVALID_REQUEST' } } },
      { name: 'b', result: { error: { code: 'INVALID_REQUEST' } } },
    ]);
    expect(scenario.image.topicCount).toBe(2);
  });

  it('deletes nothing when deletion is disabled', () => {
    const { remove } = setUp({ deleteTopicEnable: false });
    const { topics, metadataOffset } = remove({ name: 'a' });
    expect(topics).toMatchObject([{ name: 'a', result: { error: { code: 'TOPIC_DELETION_DISABLED' } } }]);
    expect(metadataOffset).toBe(NO_OFFSET);
  });
});
