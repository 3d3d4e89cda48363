import { CommandFailure, configValues, type GatewayOptions } from '@milena/cli-runtime';
import { printMessage, printMessages, withGateway } from '@milena/cli-runtime/gateway';
import { QuotaSchema, QuotaService } from '@milena/proto/admin/quota';
import type { ListOptions } from '../list-options';
import { listRows } from '../list-rows';
import { printWarnings } from '../print-warnings';

/** The options of `milena quota set` and `milena quota delete`. */
export interface QuotaOptions extends GatewayOptions {
  readonly user?: string;
  readonly defaultUser?: boolean;
  readonly clientId?: string;
  readonly defaultClientId?: boolean;
  readonly ip?: string;
  readonly defaultIp?: boolean;
  readonly dryRun?: boolean;
}

/** `milena quota list`. */
export async function listQuotas(options: ListOptions): Promise<void> {
  const quotas = await withGateway(options, (gateway) =>
    listRows(
      options,
      (page) => gateway.client(QuotaService).listQuotas(page),
      (page) => page.quotas,
    ),
  );
  const part = (name = '', isDefault = false): string => (isDefault ? '<default>' : name || '-');
  await printMessages(options.output, QuotaSchema, quotas, [
    { heading: 'USER', cell: ({ entity }) => part(entity?.user, entity?.defaultUser) },
    { heading: 'CLIENT-ID', cell: ({ entity }) => part(entity?.clientId, entity?.defaultClientId) },
    { heading: 'IP', cell: ({ entity }) => part(entity?.ip, entity?.defaultIp) },
    {
      heading: 'LIMITS',
      cell: ({ limits }) =>
        Object.entries(limits)
          .map((pair) => pair.join('='))
          .sort()
          .join(' '),
    },
  ]);
}

/** `milena quota set`. */
export async function setQuota(pairs: readonly string[], options: QuotaOptions): Promise<void> {
  const limits = configValues(pairs, 'limit').map(({ name, value }) => {
    if (!(Number(value) > 0)) throw new CommandFailure(2, `${name}=${value}: the limit must be a positive number`);
    return [name, Number(value)] as const;
  });
  const request = { ...commonFields(options), limits: Object.fromEntries(limits) };
  const response = await withGateway(options, (gateway) => gateway.client(QuotaService).setQuota(request));
  if (options.output !== 'table') await printMessage(options.output, QuotaService.method.setQuota.output, response);
  else process.stdout.write(options.dryRun ? 'The quota is valid; nothing was changed.\n' : 'The quota is set.\n');
  printWarnings(response.warnings);
}

/** `milena quota delete`. */
export async function deleteQuota(keys: string[], options: QuotaOptions): Promise<void> {
  const request = { ...commonFields(options), keys };
  const response = await withGateway(options, (gateway) => gateway.client(QuotaService).deleteQuota(request));
  if (options.output !== 'table') await printMessage(options.output, QuotaService.method.deleteQuota.output, response);
  else process.stdout.write(options.dryRun ? 'The quota exists; nothing was changed.\n' : 'The quota is deleted.\n');
}

function commonFields(options: QuotaOptions) {
  // An empty name, as from an unset shell variable, would otherwise widen the entity to its other part.
  if ([options.user, options.clientId, options.ip].includes(''))
    throw new CommandFailure(2, '--user, --client-id and --ip must not be empty');
  const {
    user = '',
    clientId = '',
    ip = '',
    defaultUser = false,
    defaultClientId = false,
    defaultIp = false,
  } = options;
  const entity = { user, defaultUser, clientId, defaultClientId, ip, defaultIp };
  if (!Object.values(entity).some(Boolean))
    throw new CommandFailure(2, 'give --user, --client-id, --ip, --default-user, --default-client-id or --default-ip');
  return { entity, validateOnly: options.dryRun ?? false };
}
