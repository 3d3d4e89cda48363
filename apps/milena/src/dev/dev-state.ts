import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CommandFailure } from '@milena/cli-runtime';
import type { Uuid } from '@milena/model';

/** The persisted layout of a dev cluster node. Its ports never change, because other nodes have stored them. */
export interface DevNodeState {
  readonly id: number;
  /** `host:port` by listener name. */
  readonly listeners: Readonly<Record<string, string>>;
}

/** The layout of a dev cluster, as stored in `cluster.json` in its data directory. */
export interface DevState {
  readonly clusterId: string;
  readonly controllers: readonly (DevNodeState & { readonly directoryId: Uuid })[];
  readonly brokers: readonly DevNodeState[];
  readonly gateways: readonly DevNodeState[];
  readonly shims: readonly DevNodeState[];
}

const FILE = 'cluster.json';

/** Reads `cluster.json`; undefined if it does not exist. Files from older versions list no gateways or shims. */
export function readDevState(data: string): DevState | undefined {
  const path = join(data, FILE);
  try {
    const found = JSON.parse(readFileSync(path, 'utf8')) as Omit<DevState, 'gateways' | 'shims'>;
    return { gateways: [], shims: [], ...found };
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
