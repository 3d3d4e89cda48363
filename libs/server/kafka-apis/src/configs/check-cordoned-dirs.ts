import { cordonedLogDirsProblem } from '@milena/config-schema';
import type { ConfigResource, MetadataImage } from '@milena/metadata';
import { failure, type Result } from '@milena/model';
import type { NodeRequestContext, RequestContext } from '../api-handler';

/**
 * Checks the paths that a change would put into a broker's `cordoned.log.dirs` (KIP-1066); undefined if they are valid.
 * The broker returns INVALID_REQUEST for a path that is not one of its log directories. A controller does not know the
 * paths, and returns INVALID_CONFIG for any that is not cordoned already.
 */
export function checkCordonedDirs(
  context: NodeRequestContext,
  resource: ConfigResource,
  entries: readonly { readonly name: string; readonly value?: string | undefined }[],
): Result<never> | undefined {
  if (resource.type !== 'BROKER' || resource.name === '') return undefined;
  const value = entries.findLast(({ name }) => name === 'cordoned.log.dirs')?.value?.trim() ?? '';
  if (value === '') return undefined;
  if (!isOfBroker(context)) return checkAlreadyCordoned(context.broker.image(), resource, value);
  const paths = context.broker.logDirectories.describe().map(({ path }) => path);
  const problem = cordonedLogDirsProblem(value, resource.name, paths);
  return problem === undefined ? undefined : failure('INVALID_REQUEST', problem);
}

function checkAlreadyCordoned(
  image: MetadataImage,
  resource: ConfigResource,
  value: string,
): Result<never> | undefined {
  const split = (list: string) => list.split(',').map((entry) => entry.trim());
  const cordoned = split(image.configValue(resource, 'cordoned.log.dirs') ?? '');
  const added = split(value).find((entry) => entry !== '*' && !cordoned.includes(entry));
  if (added === undefined) return undefined;
  const reason = `only broker ${resource.name} can check that ${added} is one of its log directories`;
  return failure('INVALID_CONFIG', `cannot add to cordoned.log.dirs on a controller listener: ${reason}`);
}

function isOfBroker(context: NodeRequestContext): context is RequestContext {
  return context.endpointType === 'broker';
}
