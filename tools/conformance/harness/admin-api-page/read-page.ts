// Extracts the commands that call the admin API from docs/operate/admin-api.md.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../cluster.ts';

export const pagePath = 'docs/operate/admin-api.md';

export type PageSection = ReturnType<typeof readPage>[number];

/**
 * Returns the page's second-level sections that have `grpcurl` or `curl` commands in `sh` blocks. A command's `method`
 * is `Service/Method` if it calls one with grpcurl.
 */
export function readPage() {
  const [, ...sections] = readFileSync(join(root, pagePath), 'utf8').split(/^## /m);
  return sections
    .map((text) => ({ title: text.slice(0, text.indexOf('\n')), commands: commandsIn(text) }))
    .filter(({ commands }) => commands.length > 0);
}

function commandsIn(markdown: string) {
  return [...markdown.matchAll(/^ *```sh\n([^]*?)^ *```/gm)]
    .flatMap(([, block]) => block!.split(/(?<!\\)\n(?= *(?:grpcurl|curl|milena) )/))
    .map((text) => text.trim())
    .filter((text) => /^(grpcurl|curl) /m.test(text))
    .map((text) => ({ text, method: /grpcurl [^]* milena\.admin\.v1\.(\w+\/\w+)/.exec(text)?.[1] }));
}
