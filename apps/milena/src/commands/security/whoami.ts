import { tableText, type GatewayOptions } from '@milena/cli-runtime';
import { allPages, printMessage, withGateway } from '@milena/cli-runtime/gateway';
import { GetCallerResponseSchema, UserService } from '@milena/proto/admin/user';

/** `milena whoami`. */
export async function whoami(options: GatewayOptions): Promise<void> {
  const pages = await withGateway(options, (gateway) =>
    allPages((page) => gateway.client(UserService).getCaller(page)),
  );
  const last = pages.at(-1);
  if (last === undefined) return;
  const caller = { ...last, permissions: pages.flatMap(({ permissions }) => permissions) };
  if (options.output !== 'table') return printMessage(options.output, GetCallerResponseSchema, caller);
  if (caller.superUser || !caller.authorizerEnabled) {
    const why = caller.superUser ? 'it is a super user' : 'the gateway has no authorizer';
    process.stdout.write(`${caller.principal} may do everything, because ${why}.\n`);
    return;
  }
  const cluster = {
    resourceType: 'CLUSTER',
    resourceName: '-',
    patternType: '-',
    operations: caller.clusterOperations,
  };
  const table = tableText(
    [cluster, ...caller.permissions],
    [
      { heading: 'TYPE', cell: ({ resourceType }) => resourceType },
      { heading: 'RESOURCE', cell: ({ resourceName }) => resourceName },
      { heading: 'PATTERN', cell: ({ patternType }) => patternType },
      { heading: 'OPERATIONS', cell: ({ operations }) => operations.join() || '-' },
    ],
  );
  const others = caller.allowedWithoutAcl ? 'Resources that have no ACL are open to everyone.\n' : '';
  process.stdout.write(`${caller.principal}\n\n${table}${others}`);
}
