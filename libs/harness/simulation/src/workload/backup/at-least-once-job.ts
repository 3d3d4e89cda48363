import { offsetCommit } from '@milena/kafka-protocol';
import { CoordinatorClient } from '../../clients/coordinator-client';
import { INPUT } from './backup-topics';
import { Job, type JobOptions } from './job';
import { SequentialProducer } from './sequential-producer';

/** Creates a job that commits its offset when all outputs are acknowledged. It does not retry a commit. */
export function createAtLeastOnceJob(options: JobOptions & { readonly producerId: number }): Job {
  const { history, name } = options;
  const producer = new SequentialProducer(options);
  const coordinator = new CoordinatorClient({ ...options, key: name, keyType: 'group' });
  return new Job(options, async ({ records, position }) => {
    for (const record of records) await producer.write(record);
    history.sendsOffset(name, position);
    const partitions = [{ partitionIndex: INPUT.partition, committedOffset: position, committedMetadata: '' }];
    const request = { groupId: name, memberId: '', topics: [{ name: INPUT.topic, partitions }] };
    const response = await coordinator.call(offsetCommit, 8, request);
    if (response?.body.topics[0]?.partitions[0]?.errorCode === 0) return history.offsetCommitted(name, position);
    history.offsetInDoubt(name, position);
    coordinator.lookup.forget();
  });
}
