import type { AlterConfigsResponse } from '@milena/controller';
import type { Logger } from '@milena/platform';

/** Logs the resources whose configuration changed. Config values are never logged. */
export function logAlteredConfigs(logger: Logger, { resources }: AlterConfigsResponse): void {
  for (const { resource, result } of resources) {
    if (result.ok) logger.info('altered dynamic configuration', { ...resource });
  }
}
