import { MalformedInput, unlessMalformed } from '@milena/bytes';
import { integer, jsonBody, readJsonBody, required, text } from './json';

/** The content of /migration (KIP-866): which KRaft quorum controls the cluster, and how current ZooKeeper is. */
export interface MigrationBody {
  /** Id of the migration attempt. Apache Kafka has no such field. */
  readonly migrationId: string;
  /** Node id of the KRaft controller that claimed the cluster last. */
  readonly controllerId: number;
  /** Raft leader epoch of that controller. */
  readonly kraftEpoch: number;
  /** ZooKeeper has every change up to and including this offset of the metadata log; -1 before the first write. */
  readonly metadataOffset: number;
  /** Raft leader epoch of the record at `metadataOffset`; -1 before the first write. */
  readonly metadataEpoch: number;
  /** Whether the quorum has stopped writing to ZooKeeper for good. Apache Kafka has no such field. */
  readonly isFinalized: boolean;
}

/** Encodes /migration, version 0. */
export function migrationBody(body: MigrationBody): Buffer {
  return jsonBody({
    version: 0,
    kraft_controller_id: body.controllerId,
    kraft_controller_epoch: body.kraftEpoch,
    kraft_metadata_offset: body.metadataOffset,
    kraft_metadata_epoch: body.metadataEpoch,
    migration_id: body.migrationId,
    ...(body.isFinalized ? { finalized: true } : {}),
  });
}

/** Parses /migration. Returns undefined if no Milena controller wrote it: it is empty, corrupt or Apache Kafka's. */
export function readMigrationBody(data: Buffer | undefined): MigrationBody | undefined {
  return unlessMalformed(() => {
    const fields = readJsonBody(data);
    return {
      migrationId: required(fields, 'migration_id', text),
      controllerId: required(fields, 'kraft_controller_id', integer),
      kraftEpoch: required(fields, 'kraft_controller_epoch', integer),
      metadataOffset: required(fields, 'kraft_metadata_offset', long),
      metadataEpoch: required(fields, 'kraft_metadata_epoch', integer),
      isFinalized: fields['finalized'] === true,
    };
  });
}

/** Reads the Raft leader epoch from /controller. Returns undefined unless a KRaft controller wrote the znode. */
export function readKraftControllerEpoch(data: Buffer | undefined): number | undefined {
  const epoch = unlessMalformed(() => required(readJsonBody(data), 'kraftControllerEpoch', integer));
  return epoch !== undefined && epoch >= 0 ? epoch : undefined;
}

function long(value: unknown, what: string): number {
  if (typeof value !== 'number' || !Number.isSafeInteger(value)) throw new MalformedInput(`${what} is not an integer`);
  return value;
}
