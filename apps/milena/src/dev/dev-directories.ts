import { join } from 'node:path';
import type { ProcessRole } from '@milena/model';

/** Default data directory of a dev cluster, relative to the working directory. */
export const DEV_DATA = join('.milena', 'dev');

/** Returns the log directory of one service of a dev cluster. */
export function devNodeDirectory(data: string, role: ProcessRole, id: number): string {
  return join(data, `${role}-${id}`);
}
