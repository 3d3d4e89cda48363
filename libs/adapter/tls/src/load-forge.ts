import { createRequire } from 'node:module';
import type Forge from 'node-forge';

/** Loads what reads PKCS#12 and writes certificates, which most processes never need. */
export function loadForge(): typeof Forge {
  return createRequire(__filename)('node-forge') as typeof Forge;
}
