// Jaeger's Go module does not contain the UI. conda-forge's build of Jaeger v1 embeds it, so it is copied from there.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect } from '../process.ts';
import { launchJaeger } from './jaeger.ts';

/** The names of the embedded files, as they appear in the binary. */
const assetNames = /static\/(?:js|css|media)\/[\w~-]+\.[0-9a-f]{8}(?:\.chunk)?\.(?:js|css|svg|png)(?=\.gz)/g;

/** Copies the UI of the Jaeger v1 at `binary`, with the icons that its proxy adds, to the directory `into`. */
export async function extractJaegerUi(binary: string, into: string) {
  const names = new Set(readFileSync(binary, 'latin1').match(assetNames));
  const jaeger = await launchJaeger({ binary });
  try {
    for (const name of ['index.html', ...names]) {
      const response = await fetch(`${jaeger.url}/${name}`, { signal: AbortSignal.timeout(10_000) });
      expect(response.ok, `Jaeger responded to /${name} with ${response.status}`);
      mkdirSync(dirname(join(into, name)), { recursive: true });
      writeFileSync(join(into, name), await response.bytes());
    }
  } finally {
    jaeger.kill();
  }
}
