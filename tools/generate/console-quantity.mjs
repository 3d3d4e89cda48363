// The console imports none of Milena's libs except the admin API, but must read `7d` and `1 GiB` as the CLI does.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from './load-source.mjs';

const SOURCE = 'libs/foundation/model/src/quantity.ts';

export const consoleQuantityModule = join(root, 'apps', 'console', 'src', 'format', 'quantity.ts');

/** The source of that module. */
export function renderConsoleQuantity() {
  return `// Written by \`npm run generate\` from ${SOURCE}.\n\n${readFileSync(join(root, SOURCE), 'utf8')}`;
}
