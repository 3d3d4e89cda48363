import type { ConfigResource } from '@milena/metadata';
import { TOPIC } from '@milena/replica-manager/testing';
import { BrokerFixture } from '../testing/broker-fixture';

const ALL: ConfigResource = { type: 'BROKER', name: '' };
const ONE: ConfigResource = { type: 'BROKER', name: '1' };
const OTHER: ConfigResource = { type: 'BROKER', name: '2' };
const OWN: ConfigResource = { type: 'TOPIC', name: TOPIC.name };
const LARGE = 'x'.repeat(2000);

async function broker() {
  const fixture = new BrokerFixture();
  await fixture.start(1);
  fixture.createTopic([1]);
  await fixture.time.advance(100);
  const set = async ({ type, name: resourceName }: ConfigResource, name: string, value?: string) => {
    const record = { type: 'ConfigRecord', resourceType: type, resourceName, name } as const;
    fixture.log.append([value === undefined ? record : { ...record, value }]);
    await fixture.time.advance(100);
  };
  const produceLarge = async () => (await fixture.produced(1, [LARGE])).error;
  return { fixture, set, produceLarge };
}

describe('dynamic configuration', () => {
  it('applies a topic override, and reverts when it is deleted', async () => {
    const { set, produceLarge } = await broker();
    await set(OWN, 'max.message.bytes', '1000');
    expect(await produceLarge()).toBe('MESSAGE_TOO_LARGE');
    await set(OWN, 'max.message.bytes');
    expect(await produceLarge()).toBe('NONE');
  });

  it('gives a topic config precedence over a per-broker config, and that over the cluster-wide default', async () => {
    const { set, produceLarge } = await broker();
    await set(ALL, 'message.max.bytes', '1000');
    expect(await produceLarge()).toBe('MESSAGE_TOO_LARGE');
    await set(ONE, 'message.max.bytes', '100000');
    expect(await produceLarge()).toBe('NONE');
    await set(OWN, 'max.message.bytes', '1000');
    expect(await produceLarge()).toBe('MESSAGE_TOO_LARGE');
  });

  it('ignores the config of another broker, and read-only keys', async () => {
    const { set, produceLarge } = await broker();
    await set(OTHER, 'message.max.bytes', '1000');
    await set(ALL, 'num.partitions', '1000');
    expect(await produceLarge()).toBe('NONE');
  });

  it('survives a restart', async () => {
    const { fixture, set, produceLarge } = await broker();
    await set(ALL, 'message.max.bytes', '1000');
    fixture.kill(1);
    await fixture.start(1);
    await fixture.time.advance(100);
    expect(await produceLarge()).toBe('MESSAGE_TOO_LARGE');
  });

  it("notifies the listeners of this broker's config changes, and of the effective config after a restart", async () => {
    const { fixture, set } = await broker();
    await set(OTHER, 'max.connections', '5');
    await set(OWN, 'retention.ms', '5');
    await set(ALL, 'max.connections', '7');
    await set(ONE, 'max.connections', '9');
    await set(ONE, 'max.connections');
    expect(fixture.broker(1).connectionsMax).toEqual([7, 9, 7]);
    fixture.kill(1);
    await fixture.start(1);
    expect(fixture.broker(1).connectionsMax).toEqual([7]);
  });

  it("retains the files of a deleted partition for the topic's file.delete.delay.ms", async () => {
    const { fixture, set } = await broker();
    await set(OWN, 'file.delete.delay.ms', '5000');
    expect((await fixture.produced(1, ['a record'])).error).toBe('NONE');
    fixture.log.append([{ type: 'RemoveTopicRecord', topicId: TOPIC.id }]);
    const deleted = () =>
      fixture
        .disk(1)
        .list('/data')
        .filter((name) => name.endsWith('-delete'));
    await fixture.time.advance(4_500);
    expect(deleted()).toHaveLength(1);
    await fixture.time.advance(1_000);
    expect(deleted()).toEqual([]);
  });
});
