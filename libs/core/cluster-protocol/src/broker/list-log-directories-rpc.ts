import { BrokerListLogDirectoriesRequestSchema, BrokerListLogDirectoriesResponseSchema } from '@milena/proto';
import { defineRpc } from '../old-rpc';

/** The state of one log directory of a broker. */
export interface BrokerLogDirectory {
  readonly path: string;
  readonly offline: boolean;
  readonly cordoned: boolean;
  /** The space of the file system; undefined if the directory is offline or the file system does not report it. */
  readonly space: { readonly totalBytes: number; readonly freeBytes: number } | undefined;
  /** Total size of the replica logs. */
  readonly sizeBytes: number;
  readonly replicaCount: number;
}

/** Lists the log directories of a broker, including the offline ones. */
export const listLogDirectoriesRpc = defineRpc(
  'broker.v1.BrokerAdminService/ListLogDirectories',
  { schema: BrokerListLogDirectoriesRequestSchema, toWire: (): object => ({}), fromWire: (): object => ({}) },
  {
    schema: BrokerListLogDirectoriesResponseSchema,
    toWire: (directories: readonly BrokerLogDirectory[]) => ({
      directories: directories.map(({ space, sizeBytes, ...directory }) => ({
        ...directory,
        ...(space && { totalBytes: BigInt(space.totalBytes), freeBytes: BigInt(space.freeBytes) }),
        sizeBytes: BigInt(sizeBytes),
      })),
    }),
    fromWire: ({ directories }): readonly BrokerLogDirectory[] =>
      directories.map(({ path, offline, cordoned, totalBytes, freeBytes, sizeBytes, replicaCount }) => ({
        path,
        offline,
        cordoned,
        replicaCount,
        space:
          totalBytes === undefined ? undefined : { totalBytes: Number(totalBytes), freeBytes: Number(freeBytes ?? 0) },
        sizeBytes: Number(sizeBytes),
      })),
  },
);
