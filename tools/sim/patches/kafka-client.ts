// Planted bugs in Milena's own Kafka client (decision 80). README.md describes the format.
import type { PatchedBug } from '../apply-patches.ts';

export const KAFKA_CLIENT_BUGS: PatchedBug[] = [
  {
    bug: 'kafka client: the producer retries without sequence numbers',
    profile: 'kafka-client',
    patches: [{ file: 'records/producer.ts', find: 'this.options.acks !== -1', replace: 'true' }],
  },
  {
    bug: 'kafka client: the producer reuses the sequence of a failed batch',
    profile: 'kafka-client',
    patches: [{ file: 'records/producer.ts', find: 'this.#sequences.delete(name)', insert: 'return appended;' }],
  },
  {
    bug: 'kafka client: a member commits beyond its position',
    profile: 'kafka-client',
    patches: [
      {
        file: 'consume-in-group.ts',
        find: 'due.map(([, position]) => position)',
        replace: 'due.map(([, position]) => ({ ...position, offset: position.offset + 1 }))',
      },
    ],
  },
];
