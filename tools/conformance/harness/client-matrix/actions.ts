// The requests that the wrapper program of each client serves (README.md).

export type Codec = 'none' | 'gzip' | 'snappy' | 'lz4' | 'zstd';
export type GroupProtocol = 'classic' | 'consumer';

/** The options and the result of each action. Nothing reads an `unknown` result. */
export interface Signatures {
  createTopic: [{ topic: string; partitions: number; replicas: number }, unknown];
  topics: [object, string[]];
  write: [{ topic: string; values: string[]; codec?: Codec; idempotent?: boolean }, unknown];
  read: [{ topic: string; committed?: boolean }, string[]];
  readSince: [{ topic: string; timestamp: number }, string[]];
  join: [{ member: string; group: string; topic: string; protocol: GroupProtocol }, unknown];
  member: [{ member: string }, { partitions: number; values: string[] }];
  leave: [{ member: string }, unknown];
  transact: [{ id: string; topic: string; values: string[]; group: string; offset: number; commit: boolean }, unknown];
  committed: [{ group: string; topic: string }, number];
  config: [{ topic: string; key: string }, string | null | undefined];
  setConfig: [{ topic: string; key: string; value: string }, unknown];
  groups: [object, string[]];
  deleteRecords: [{ topic: string; before: number }, unknown];
  deleteTopic: [{ topic: string }, unknown];
}

/** The options and the result of each action of a wrapper program, like `Signatures` for the client matrix. */
export type ActionTable<Table> = Record<keyof Table, [options: object, result: unknown]>;

export type Action = keyof Signatures;
export type ActionOptions<Name extends Action> = Signatures[Name][0];
export type ActionResult<Name extends Action> = Signatures[Name][1];
