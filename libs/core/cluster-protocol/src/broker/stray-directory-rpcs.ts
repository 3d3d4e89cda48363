import {
  BrokerDeleteStrayDirectoriesRequestSchema,
  BrokerDeleteStrayDirectoriesResponseSchema,
  BrokerListStrayDirectoriesRequestSchema,
  BrokerListStrayDirectoriesResponseSchema,
  type BrokerStrayDirectoryMessage,
} from '@milena/proto';
import { defineRpc } from '../old-rpc';

/** A partition directory that a broker has renamed to `*-stray`. */
export interface BrokerStrayDirectory {
  /** Path of the log directory. */
  readonly logDirectory: string;
  readonly name: string;
  readonly sizeBytes: number;
}

interface DeleteRequest {
  readonly names: readonly string[];
  readonly validateOnly: boolean;
}

const strayList = {
  toWire: (strays: readonly BrokerStrayDirectory[]) => ({
    directories: strays.map((stray) => ({ ...stray, sizeBytes: BigInt(stray.sizeBytes) })),
  }),
  fromWire: (message: { directories: BrokerStrayDirectoryMessage[] }): readonly BrokerStrayDirectory[] =>
    message.directories.map(({ logDirectory, name, sizeBytes }) => ({
      logDirectory,
      name,
      sizeBytes: Number(sizeBytes),
    })),
};

/** Lists the largest stray directories of a broker. */
export const listStrayDirectoriesRpc = defineRpc(
  'broker.v1.BrokerAdminService/ListStrayDirectories',
  { schema: BrokerListStrayDirectoriesRequestSchema, toWire: (): object => ({}), fromWire: (): object => ({}) },
  { schema: BrokerListStrayDirectoriesResponseSchema, ...strayList },
);

/** Deletes stray directories of a broker by name, and returns them. */
export const deleteStrayDirectoriesRpc = defineRpc(
  'broker.v1.BrokerAdminService/DeleteStrayDirectories',
  {
    schema: BrokerDeleteStrayDirectoriesRequestSchema,
    toWire: ({ names, validateOnly }: DeleteRequest) => ({ names: [...names], validateOnly }),
    fromWire: ({ names, validateOnly }): DeleteRequest => ({ names, validateOnly }),
  },
  { schema: BrokerDeleteStrayDirectoriesResponseSchema, ...strayList },
);
