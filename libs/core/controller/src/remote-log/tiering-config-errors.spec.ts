import { isTieredTopic, type MetadataRecord } from '@milena/metadata';
import { idNamed, Scenario } from '../testing/scenario';

// testdata/tiered-configs.txt has the rules of KRaft mode.
const TOPIC = { type: 'TOPIC', name: 't' } as const;
const KEY = 'remote.storage.enable';

function clusterAfter(record: MetadataRecord): Scenario {
  const scenario = new Scenario({}, { elr: false });
  scenario.start(1, { tiered: true });
  scenario.createTopics([{}]);
  scenario.append([record]);
  return scenario;
}

describe.each<[string, MetadataRecord]>([
  ['ZooKeeper mode', { type: 'FeatureLevelRecord', name: 'metadata.version', featureLevel: 0 }],
  ['migration', { type: 'ZkMigrationStateRecord', state: 'MIGRATION', migrationId: idNamed('migration') }],
])('%s', (mode, record) => {
  it('rejects a tiered topic', () => {
    expect(clusterAfter(record).alterConfigs(TOPIC, [{ name: KEY, operation: 'SET', value: 'true' }])).toMatchObject({
      error: { code: 'INVALID_CONFIG', message: expect.stringContaining(mode) },
    });
  });

  it('ignores the config if a tool has written it to ZooKeeper, and lets it be removed', () => {
    const scenario = clusterAfter(record);
    scenario.append([{ type: 'ConfigRecord', resourceType: 'TOPIC', resourceName: 't', name: KEY, value: 'true' }]);
    expect(isTieredTopic(scenario.image, 't')).toBe(false);
    expect(scenario.replaceConfigs(TOPIC, []).ok).toBe(true);
  });
});
