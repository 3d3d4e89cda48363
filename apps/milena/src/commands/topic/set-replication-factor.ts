import type { GatewayOptions } from '@milena/cli-runtime';
import { printMessage, withGateway } from '@milena/cli-runtime/gateway';
import { BalancePlanSchema } from '@milena/proto/admin/balance';
import { TopicService } from '@milena/proto/admin/topic';
import { awaitCompletion, printBalance } from '../balancing/follow-balance';
import { limitFields, type LimitOptions } from '../balancing/limit-options';
import { planText } from '../balancing/plan-text';

export interface ReplicationFactorOptions extends GatewayOptions, LimitOptions {
  readonly wait?: true;
  readonly dryRun?: true;
}

/** `milena topic set-replication-factor`. In a machine-readable format it prints the balance, or the plan if none began. */
export async function setReplicationFactor(
  topic: string,
  factor: number,
  options: ReplicationFactorOptions,
): Promise<void> {
  const { output, wait, dryRun = false } = options;
  await withGateway(options, async (gateway) => {
    const { plan, balance } = await gateway.client(TopicService).setReplicationFactor({
      name: `topics/${topic}`,
      replicationFactor: factor,
      validateOnly: dryRun,
      ...limitFields(options),
    });
    if (plan !== undefined && output === 'table') process.stdout.write(planText(plan, []));
    else if (plan !== undefined && balance === undefined) await printMessage(output, BalancePlanSchema, plan);
    if (balance !== undefined) await (wait ? awaitCompletion(gateway, balance, output) : printBalance(output, balance));
  });
}
