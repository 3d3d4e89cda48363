import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CommandFailure } from '@milena/cli-runtime';
import type { Uuid } from '@milena/model';
import { byGroup, type DevGroup } from './dev-kinds';

/** The persisted layout of a dev cluster node. Its ports never change, because other nodes have stored them. */
export interface DevNodeState {
  readonly id: number;
  /** `host:port` by listener name. */
  readonly listeners: Readonly<Record<string, string>>;
}

/** The layout of a dev cluster, as stored in `cluster.json` in its data directory. */
export interface DevState extends Readonly<Record<DevGroup, readonly DevNodeState[]>> {
  readonly clusterId: string;
  readonly controllers: readonly (DevNodeState & { readonly directoryId: Uuid })[];
}

const FILE = 'cluster.json';

/** Reads `cluster.json`; undefined if it does not exist. A kind of service that the file lacks has no nodes. */
export function readDevState(data: string): DevState | undefined {
  const path = join(data, FILE);
  try {
    return { ...byGroup(() => []), ...(JSON.parse(readFileSync(path, 'utf8')) as DevState) };
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw new CommandFailure(1, `cannot read ${path}; remove the directory ${data} to create a new cluster`, { cause });
  }
}

/** Replaces `cluster.json` atomically. */
export function writeDevState(data: string, state: DevState): void {
  mkdirSync(data, { recursive: true });
  const path = join(data, FILE);
  writeFileSync(`${path}.tmp`, `${JSON.stringify(state, undefined, 2)}\n`);
  renameSync(`${path}.tmp`, path);
}
