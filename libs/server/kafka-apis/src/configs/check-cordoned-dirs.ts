import type { ConfigResource } from '@milena/metadata';
import { failure, type Result } from '@milena/model';
import { cordons } from '@milena/replica-manager';
import type { NodeRequestContext, RequestContext } from '../api-handler';

/**
 * INVALID_REQUEST if a change would put a path into this broker's `cordoned.log.dirs` that is not one of its log
 * directories (KIP-1066); undefined otherwise. The controller cannot check this, because it does not know the paths.
 */
export function checkCordonedDirs(
  context: NodeRequestContext,
  resource: ConfigResource,
  entries: readonly { readonly name: string; readonly value?: string | undefined }[],
): Result<never> | undefined {
  if (!isOfBroker(context) || resource.type !== 'BROKER' || resource.name === '') return undefined;
  const value = entries.findLast(({ name }) => name === 'cordoned.log.dirs')?.value?.trim() ?? '';
  if (value === '') return undefined;
  const paths = context.broker.logDirectories.describe().map(({ path }) => path);
  const unknown = value.split(',').find((entry) => !paths.some((path) => cordons(entry.trim(), path)));
  if (unknown === undefined) return undefined;
  const known = `the log directories of broker ${resource.name} are ${paths.join()}`;
  return failure('INVALID_REQUEST', `invalid entry '${unknown.trim()}' in cordoned.log.dirs: ${known}`);
}

function isOfBroker(context: NodeRequestContext): context is RequestContext {
  return context.endpointType === 'broker';
}
