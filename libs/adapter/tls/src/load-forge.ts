import { createRequire } from 'node:module';
import type Forge from 'node-forge';

/** Loads node-forge on first use. It reads PKCS#12 and writes certificates, which most processes never need. */
export function loadForge(): typeof Forge {
  return createRequire(__filename)('node-forge') as typeof Forge;
}
