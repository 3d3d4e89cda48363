// Runs `milena init` in a temporary directory.
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { runMilena } from '../cluster.ts';
import { readProperties } from '../properties.ts';
import { temporaryDirectory } from '../temporary-directory.ts';

export async function makeSecurityDirectory() {
  const directory = temporaryDirectory('milena-secured');
  const file = (name: string) => join(directory, name);
  await runMilena(['init', directory]);
  const keys = readProperties(file('server.properties'));
  return {
    file,
    keys,
    /** The node's keystore and truststore settings. */
    stores: Object.fromEntries(Object.entries(keys).filter(([key]) => key.startsWith('ssl.'))),
    /** librdkafka settings that authenticate as the administrator. */
    admin: readProperties(file('admin.kcat.conf')),
    /** Issues a certificate and returns the path of its file. */
    certificate: async (...args: string[]) => (await runMilena(['certificate', directory, ...args])).stdout.trim(),
    remove: () => rmSync(directory, { recursive: true, force: true }),
  };
}

export type SecurityDirectory = Awaited<ReturnType<typeof makeSecurityDirectory>>;
