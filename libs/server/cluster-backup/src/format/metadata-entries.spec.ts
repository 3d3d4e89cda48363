import { resolveServerConfig } from '@milena/config-schema';
import { createDelta, emptyImage, type MetadataRecord } from '@milena/metadata';
import { offset, uuidFromBytes, ZERO_UUID } from '@milena/model';
import { MetadataBackup, metadataEntries } from './metadata-entries';

const BROKER = { 'node.id': '1', 'process.roles': 'broker', 'controller.listener.names': 'CONTROLLER' };

function mirrorTopic(name: string, firstWritableEpoch: number | undefined): readonly MetadataRecord[] {
  const topicId = uuidFromBytes(Buffer.alloc(16, name));
  const replicas = { replicas: [1], isr: [1], addingReplicas: [], removingReplicas: [], directories: [ZERO_UUID] };
  const leader = { leader: 1, leaderEpoch: 1, partitionEpoch: 1, leaderRecoveryState: 'RECOVERED' } as const;
  const link = { linkId: ZERO_UUID, sourceTopicId: ZERO_UUID, version: 1, createdAtMs: 0, changedAtMs: 0, failure: '' };
  const state = firstWritableEpoch === undefined ? 'mirroring' : 'failed-over';
  return [
    { type: 'TopicRecord', name, topicId },
    { type: 'PartitionRecord', topicId, partitionId: 0, ...replicas, ...leader },
    { type: 'ConfigRecord', resourceType: 'TOPIC', resourceName: name, name: 'retention.ms', value: '5' },
    { type: 'MirrorTopicRecord', topicId, ...link, state, promotion: undefined, firstWritableEpoch },
  ];
}

it('backs up a former mirror as an ordinary topic, and leaves out a read-only mirror', () => {
  const delta = createDelta(emptyImage);
  const records = [...mirrorTopic('read-only', undefined), ...mirrorTopic('writable', 1)];
  records.forEach((record, index) => delta.replay(record, offset(index), 0));
  const server = resolveServerConfig(
    Object.entries(BROKER).map(([key, text]) => ({ key, text, origin: { source: 'file', place: 'spec' } })),
  );
  if (!server.ok) throw new Error(JSON.stringify(server.problems));
  const backup = new MetadataBackup(true);
  for (const entry of metadataEntries(delta.apply(), server.config, true)) backup.add(Buffer.from(entry));
  expect([...backup.topics.values()].map(({ name }) => name)).toEqual(['writable']);
  expect([...backup.configs.values()].map(({ resource }) => resource.name)).toEqual(['', 'writable']);
});
