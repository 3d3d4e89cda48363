// Jaeger's Go module does not contain the UI. conda-forge's build of jaeger-query embeds it, so it is copied from there.
import { spawn } from 'node:child_process';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { installCondaPackages } from '../conda.mjs';
import { expect, until } from '../process.mjs';
import { reservePort } from '../properties.mjs';

/** The names of the embedded files, as they appear in the binary. */
const assetNames = /static\/(?:js|css|media)\/[\w~-]+\.[0-9a-f]{8}(?:\.chunk)?\.(?:js|css|svg|png)(?=\.gz)/g;

/** Copies the UI of `condaPackage` (`jaeger-query=VERSION`) to the directory `into`. */
export async function extractJaegerUi(condaPackage, into) {
  const prefix = join(into, 'conda');
  await installCondaPackages(prefix, [condaPackage]);
  const binary = join(prefix, 'bin', 'jaeger-query');
  const names = new Set(readFileSync(binary, 'latin1').match(assetNames));
  const address = `127.0.0.1:${await reservePort()}`;
  const unused = ['--query.grpc-server.host-port=127.0.0.1:0', '--admin.http.host-port=127.0.0.1:0'];
  const server = spawn(binary, [`--query.http-server.host-port=${address}`, ...unused], {
    stdio: 'ignore',
    env: { ...process.env, SPAN_STORAGE_TYPE: 'memory' },
  });

  async function download(path) {
    const response = await fetch(`http://${address}/${path}`, { signal: AbortSignal.timeout(10_000) });
    expect(response.ok, `jaeger-query responded to /${path} with ${response.status}`);
    return Buffer.from(await response.arrayBuffer());
  }

  try {
    const page = await until('jaeger-query to start', 20_000, () => download('').catch(() => undefined));
    writeFileSync(join(into, 'index.html'), page);
    for (const name of names) {
      mkdirSync(dirname(join(into, name)), { recursive: true });
      writeFileSync(join(into, name), await download(name));
    }
  } finally {
    server.kill('SIGKILL');
    rmSync(prefix, { recursive: true, force: true });
  }
}
