// Finds the machine's Docker engine, or installs the programs for engine.sh.
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { unpackDebianPackages } from '../debian-packages.ts';
import { hasCgroupsV1 } from '../namespaces/namespaces.ts';

export const composePackage = 'docker-compose=5.5.1';

/** Whether `docker` reaches an engine. */
export const machineHasEngine = () => spawnSync('docker', ['version'], { timeout: 30_000 }).status === 0;

/** Returns why engine.sh cannot run on this machine, or else undefined. */
export function ownEngineUnsupported() {
  const isDebian12 = existsSync('/etc/debian_version') && readFileSync('/etc/debian_version', 'utf8').startsWith('12.');
  if (process.getuid?.() === 0 && hasCgroupsV1() && isDebian12) return undefined;
  return 'no engine is running, and starting one needs root, Debian 12 and cgroups v1';
}

export const unpackEngine = (into: string) => unpackDebianPackages(into, ['docker.io', 'containerd', 'runc', 'tini']);
