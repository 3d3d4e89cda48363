// The text of docs/reference/configuration.md, rendered from the definition table of libs/foundation/config-schema.
import { join } from 'node:path';
import { format, resolveConfig } from 'prettier';
import { loadSource, root } from './load-source.mjs';

/** Path of the page in the repository. */
export const configurationPage = join(root, 'docs', 'reference', 'configuration.md');

/** The page as the table is now. */
export async function renderConfigurationPage() {
  const { renderConfiguration } = await loadSource('libs/foundation/config-schema/src/index.ts');
  return format(renderConfiguration(), { ...(await resolveConfig(configurationPage)), parser: 'markdown' });
}
