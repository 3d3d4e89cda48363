import { describeConfigs } from '@milena/kafka-protocol';
import type { ConfigResource } from '@milena/metadata';
import { errorCode } from '@milena/model';
import { AUDIT, FakeBroker } from '../testing/fake-broker';

const TOPIC = 2;
const BROKER = 4;

function broker(config: Readonly<Record<string, string>> = {}) {
  const fake = new FakeBroker(config);
  const set = ({ type, name: resourceName }: ConfigResource, name: string, value: string) =>
    fake.commit([{ type: 'ConfigRecord', resourceType: type, resourceName, name, value }]);
  const describeOne = async (resourceType: number, resourceName: string, keys: readonly string[] | null = null) => {
    const resources = [{ resourceType, resourceName, configurationKeys: keys }];
    const request = { resources, includeSynonyms: true, includeDocumentation: true };
    const { results } = await fake.call(describeConfigs, 4, request);
    return results[0]!;
  };
  return { fake, set, describeOne };
}

describe('DescribeConfigs of a topic', () => {
  it('returns the effective value, its source and its synonyms', async () => {
    const { set, describeOne } = broker({ 'log.segment.bytes': '2000000' });
    set({ type: 'BROKER', name: '' }, 'log.segment.bytes', '3000000');
    set({ type: 'TOPIC', name: AUDIT.name }, 'segment.bytes', '4000000');
    const { configs } = await describeOne(TOPIC, AUDIT.name, ['segment.bytes']);
    expect(configs).toMatchObject([
      {
        name: 'segment.bytes',
        value: '4000000',
        configSource: 1,
        readOnly: false,
        isSensitive: false,
        configType: 3,
        documentation: expect.stringContaining('segment'),
        synonyms: [
          { name: 'segment.bytes', value: '4000000', source: 1 },
          { name: 'log.segment.bytes', value: '3000000', source: 3 },
          { name: 'log.segment.bytes', value: '2000000', source: 4 },
          { name: 'log.segment.bytes', value: '1073741824', source: 5 },
        ],
      },
    ]);
  });

  it('lists all keys if none are requested', async () => {
    const { describeOne } = broker();
    const { configs } = await describeOne(TOPIC, AUDIT.name);
    expect(configs).toHaveLength(37);
    expect(new Set(configs.map(({ configSource }) => configSource))).toEqual(new Set([5]));
    expect((await describeOne(TOPIC, AUDIT.name, [])).configs).toHaveLength(configs.length);
  });

  it('omits synonyms and documentation unless they are requested', async () => {
    const { fake } = broker();
    const resources = [{ resourceType: TOPIC, resourceName: AUDIT.name, configurationKeys: ['retention.ms'] }];
    const { results } = await fake.call(describeConfigs, 4, { resources });
    expect(results[0]?.configs).toMatchObject([{ value: '604800000', synonyms: [], documentation: null }]);
  });

  it('that does not exist fails', async () => {
    const { describeOne } = broker();
    expect((await describeOne(TOPIC, 'nosuch')).errorCode).toBe(errorCode('UNKNOWN_TOPIC_OR_PARTITION'));
    expect((await describeOne(TOPIC, 'no such')).errorCode).toBe(errorCode('INVALID_TOPIC_EXCEPTION'));
  });
});

describe('DescribeConfigs of a broker', () => {
  it('reports which keys are dynamic, and the values set for the broker', async () => {
    const { set, describeOne } = broker({ 'num.partitions': '3' });
    set({ type: 'BROKER', name: '' }, 'message.max.bytes', '100');
    set({ type: 'BROKER', name: '1' }, 'message.max.bytes', '200');
    set({ type: 'BROKER', name: '2' }, 'log.roll.ms', '5');
    const { configs } = await describeOne(BROKER, '1', ['num.partitions', 'message.max.bytes', 'log.roll.ms']);
    expect(configs).toMatchObject([
      { name: 'num.partitions', value: '3', configSource: 4, readOnly: true },
      { name: 'message.max.bytes', value: '200', configSource: 2, readOnly: false },
      { name: 'log.roll.ms', value: null, configSource: 5, readOnly: false },
    ]);
  });

  it('with the empty name lists the cluster-wide defaults', async () => {
    const { set, describeOne } = broker();
    set({ type: 'BROKER', name: '' }, 'message.max.bytes', '100');
    const { configs } = await describeOne(BROKER, '');
    expect(configs).toMatchObject([{ name: 'message.max.bytes', value: '100', configSource: 3 }]);
  });

  it('is rejected for another broker, as are unsupported resource types', async () => {
    const { describeOne } = broker();
    const code = errorCode('INVALID_REQUEST');
    expect(await describeOne(BROKER, '2')).toMatchObject({ errorCode: code, configs: [] });
    expect(await describeOne(BROKER, 'x')).toMatchObject({ errorCode: code });
    for (const type of [0, 8, 64]) expect(await describeOne(type, '1')).toMatchObject({ errorCode: code });
  });
});

describe('DescribeConfigs of groups and client metrics subscriptions', () => {
  it.each([
    [32, 'GROUP', 'consumer.session.timeout.ms', '50000', 8, 21],
    [16, 'CLIENT_METRICS', 'interval.ms', '1000', 7, 3],
  ] as const)(
    'of type %i returns the configured values, whether or not the resource exists',
    async (type, name, key, value, source, count) => {
      const { set, describeOne } = broker();
      set({ type: name, name: 'mine' }, key, value);
      expect((await describeOne(type, 'mine', [key])).configs).toMatchObject([
        { name: key, value, configSource: source },
      ]);
      const { configs } = await describeOne(type, 'other');
      expect(configs).toHaveLength(count);
      expect(new Set(configs.map(({ configSource }) => configSource))).toEqual(new Set([5]));
      expect(await describeOne(type, '')).toMatchObject({ errorCode: errorCode('INVALID_REQUEST') });
    },
  );
});
