// Keeps `@milena/proto/descriptor-set` up to date (decision 77). tools/runtime/exec.mjs calls this before every command,
// so it runs on any Node from 20 on and loads no package unless the module is stale.
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../runtime/bootstrap.mjs';

const sources = join(root, 'libs', 'format', 'proto', 'src');
const output = join(sources, 'descriptor-set.js');

/** Writes the module if the generated code, the dependencies or its builder changed. Rejects if the code is invalid. */
export async function updateDescriptorSet() {
  const generated = readdirSync(join(sources, 'gen'), { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('_pb.ts'))
    .map((path) => join(sources, 'gen', path))
    .sort();
  const hash = createHash('sha256');
  for (const path of [...generated, join(root, 'package-lock.json'), join(root, 'tools/build/descriptors.mjs')])
    hash.update(readFileSync(path));
  const header = `// Written by tools/build/descriptor-set.mjs from inputs ${hash.digest('hex')}.\n`;
  if (existsSync(output) && readFileSync(output, 'utf8').startsWith(header)) return;
  try {
    const { encodeDescriptorSet } = await import('./descriptors.mjs');
    const base64 = Buffer.from(await encodeDescriptorSet(generated)).toString('base64');
    // Several commands may start at once.
    const temporary = `${output}.${process.pid}.tmp`;
    writeFileSync(temporary, `${header}export const DESCRIPTOR_SET = '${base64}';\n`);
    renameSync(temporary, output);
  } catch (error) {
    rmSync(output, { force: true });
    throw error;
  }
}
