import { cordonedLogDirsProblem } from '@milena/config-schema';
import type { ConfigResource } from '@milena/metadata';
import { failure, type Result } from '@milena/model';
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
  const problem = cordonedLogDirsProblem(value, resource.name, paths);
  return problem === undefined ? undefined : failure('INVALID_REQUEST', problem);
}

function isOfBroker(context: NodeRequestContext): context is RequestContext {
  return context.endpointType === 'broker';
}
