// The release archives: their names, and what each contains.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../runtime/bootstrap.mjs';
import { SERVICES } from '../build/services.ts';

/** The version of this checkout. */
export const { version }: { version: string } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));

/** Every bundle refers to these packages, because all services share one platform adapter. Only a broker loads them. */
const BROKER_PACKAGES = ['rocksdb-native', 'snappy', 'lz4-napi', 'koffi'];

export interface Archive {
  /** The name in the file name, and of the sample configuration. */
  service: string;
  /** The name of the launcher in bin/. */
  command: string;
  /** The bundled directories of apps/. The launcher runs the first. */
  apps: [string, ...string[]];
  /** Packages that the bundles refer to, but that this service never loads. */
  unused: string[];
}

export const ARCHIVES: Archive[] = [
  ...SERVICES.map((service): Archive => ({
    service,
    command: `milena-${service}`,
    apps: [service],
    unused: service === 'broker' ? [] : BROKER_PACKAGES,
  })),
  // `milena dev` starts the bundles of the services as child processes.
  { service: 'cli', command: 'milena', apps: ['milena', ...SERVICES], unused: [] },
];

/** The name of the directory in an archive, which is also its file name without `.tar.gz`. */
export const archiveName = (service: string) => `milena-${service}-${version}-linux-${process.arch}`;
