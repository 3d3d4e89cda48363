import { existsSync, readFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { CommandFailure } from '@milena/cli-runtime';
import { decodeText, InvalidText } from '@milena/model/text';

const MOUNTS = '/proc/self/mountinfo';

/** What the configuration of the development image depends on, besides its variables. */
export interface ContainerMachine {
  /** The address at which other containers reach this one. */
  readonly address: string;
  /** The paths at which volumes and directories of the host are mounted. */
  readonly mounts: readonly string[];
  /** Returns the text of a file, or undefined if it does not exist. Throws if it cannot be read. */
  readFile(path: string): string | undefined;
}

export function containerMachine(): ContainerMachine {
  const addresses = Object.values(networkInterfaces()).flatMap((each) => each ?? []);
  // A container's name resolves only in some networks, and its IP address works in all.
  const own = addresses.find(({ internal, family }) => !internal && family === 'IPv4');
  const mounts = (existsSync(MOUNTS) ? readFileSync(MOUNTS, 'utf8') : '')
    .split('\n')
    .map((line) => line.split(' ')[4] ?? '');
  return { address: own?.address ?? '127.0.0.1', mounts, readFile };
}

function readFile(path: string): string | undefined {
  try {
    return decodeText(readFileSync(path), path);
  } catch (error) {
    if (error instanceof InvalidText) throw error;
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw new CommandFailure(2, `${path}: cannot be read (${(error as NodeJS.ErrnoException).code})`);
  }
}
