import type { MetadataRecord } from '@milena/metadata';
import { testUuid, TOPIC } from './testing/cluster-fixture';
import { ReplicaFixture } from './testing/replica-fixture';

const OTHER = { name: 'Events', id: testUuid(60) };

/** Starts a broker that has one record in `events`. A file named in upper case makes its disk seem to ignore case. */
async function withRecord({ ignoresCase }: { ignoresCase: boolean }): Promise<ReplicaFixture> {
  const fixture = new ReplicaFixture();
  fixture.disk(1).makeDirectory('/data');
  if (ignoresCase) fixture.disk(1).open('/data/META.PROPERTIES', { create: true }).close();
  await fixture.start(1);
  fixture.createTopic([1]);
  await fixture.time.advance(100);
  await fixture.produced(1, ['a']);
  return fixture;
}

const otherTopic = (fixture: ReplicaFixture): MetadataRecord[] =>
  fixture
    .topicRecords([1])
    .map((record) => ({ ...record, topicId: OTHER.id, ...(record.type === 'TopicRecord' && { name: OTHER.name }) }));

const hostsOther = (fixture: ReplicaFixture): boolean =>
  fixture.broker(1).server.context.replicaManager.hosted.byId(OTHER.id, 0) !== undefined;

describe('two topics whose names differ only in case', () => {
  it('both have replicas if the file system distinguishes case', async () => {
    const fixture = await withRecord({ ignoresCase: false });
    fixture.log.append(otherTopic(fixture));
    await fixture.time.advance(100);
    expect(hostsOther(fixture)).toBe(true);
  });

  it('do not share a directory otherwise: the later one stays offline, also after a restart', async () => {
    const fixture = await withRecord({ ignoresCase: true });
    fixture.log.append(otherTopic(fixture));
    await fixture.time.advance(100);
    expect(hostsOther(fixture)).toBe(false);
    fixture.kill(1);
    await fixture.start(1);
    await fixture.time.advance(100);
    expect(hostsOther(fixture)).toBe(false);
    expect(await fixture.produced(1, ['b'])).toMatchObject({ error: 'NONE', baseOffset: 1 });
  });

  it.each(['running', 'down'])('can replace each other while the broker is %s', async (state) => {
    const fixture = await withRecord({ ignoresCase: true });
    if (state === 'down') fixture.kill(1);
    fixture.log.append([{ type: 'RemoveTopicRecord', topicId: TOPIC.id }, ...otherTopic(fixture)]);
    if (state === 'down') await fixture.start(1);
    await fixture.time.advance(100);
    expect(hostsOther(fixture)).toBe(true);
    expect(fixture.disk(1).list('/data')).not.toContain('events-0');
  });
});
