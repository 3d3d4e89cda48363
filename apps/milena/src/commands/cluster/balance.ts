import { CommandFailure, dataText, type GatewayOptions } from '@milena/cli-runtime';
import { allPages, messageJson, withGateway, type GatewayClient } from '@milena/cli-runtime/gateway';
import { shellWord } from '@milena/model';
import { BalancePlanSchema, BalanceService, PlannedMoveSchema, type BalancePlan } from '@milena/proto/admin/balance';
import { awaitCompletion, followBalance, printBalance } from '../balancing/follow-balance';
import { limitFields, type LimitOptions } from '../balancing/limit-options';
import { planText } from '../balancing/plan-text';

const PLAN_PREFIX = 'balancePlans/';
const MOVES_SHOWN_MAX = 20;

export interface BalanceOptions extends GatewayOptions, LimitOptions {
  readonly allMoves?: true;
  readonly execute?: true;
  readonly plan?: string;
  readonly detach?: true;
  readonly status?: true;
  readonly cancel?: true;
  readonly wait?: true;
}

/** `milena cluster balance`. */
export async function balance(options: BalanceOptions): Promise<void> {
  const { execute, plan, detach, throttle, maxMoves, status, cancel, wait } = options;
  if (!execute && (plan ?? detach ?? throttle ?? maxMoves) !== undefined) {
    throw new CommandFailure(2, '--plan, --detach, --throttle and --max-moves require --execute');
  }
  if (wait && !status && !cancel) throw new CommandFailure(2, '--wait requires --status or --cancel');
  const run = execute ? executePlan : status || cancel ? statusOrCancel : dryRun;
  await withGateway(options, (gateway) => run(gateway, options));
}

async function dryRun(gateway: GatewayClient, options: BalanceOptions): Promise<void> {
  const plan = await newPlan(gateway);
  await printPlan(gateway, plan, options);
  if (options.output !== 'table' || plan.moveCount === 0) return;
  const command = `milena cluster balance --execute --plan ${shellWord(plan.name.slice(PLAN_PREFIX.length))}`;
  process.stdout.write(`Nothing has changed yet. To execute this plan, run: ${command}\n`);
}

async function executePlan(gateway: GatewayClient, options: BalanceOptions): Promise<void> {
  const { output } = options;
  let name = options.plan?.replace(/^(balancePlans\/)?/, PLAN_PREFIX);
  if (name === undefined) {
    const plan = await newPlan(gateway);
    if (output === 'table') await printPlan(gateway, plan, options);
    name = plan.name;
  }
  const { balance } = await gateway.client(BalanceService).executeBalance({ name, ...limitFields(options) });
  if (balance === undefined) {
    if (output !== 'table') process.stdout.write(await dataText(output, null));
    else if (options.plan !== undefined) process.stdout.write('Nothing to move.\n');
  } else if (options.detach) await printBalance(output, balance);
  else {
    process.stderr.write('The balance continues if this command ends. To stop it: milena cluster balance --cancel\n');
    await awaitCompletion(gateway, balance, output);
  }
}

async function statusOrCancel(gateway: GatewayClient, { cancel, wait, output }: BalanceOptions): Promise<void> {
  const client = gateway.client(BalanceService);
  const { balance } = await (cancel ? client.cancelBalance({}) : client.getBalance({}));
  if (balance === undefined) {
    process.stdout.write(output === 'table' ? 'The cluster has never run a balance.\n' : await dataText(output, null));
  } else if (wait && !cancel) await awaitCompletion(gateway, balance, output);
  else await printBalance(output, wait ? await followBalance(gateway, balance) : balance);
}

async function newPlan(gateway: GatewayClient): Promise<BalancePlan> {
  const { plan } = await gateway.client(BalanceService).planBalance({});
  if (plan === undefined) throw new CommandFailure(1, 'the gateway returned no plan');
  return plan;
}

async function printPlan(
  gateway: GatewayClient,
  plan: BalancePlan,
  { output, allMoves }: BalanceOptions,
): Promise<void> {
  const list = (page: { readonly pageSize: number }) =>
    gateway.client(BalanceService).listPlannedMoves({ parent: plan.name, ...page });
  const pages = output === 'table' && !allMoves ? [await list({ pageSize: MOVES_SHOWN_MAX })] : await allPages(list);
  const moves = pages.flatMap((page) => page.moves);
  if (output === 'table') return void process.stdout.write(planText(plan, moves));
  const data = {
    ...messageJson(BalancePlanSchema, plan),
    moves: moves.map((move) => messageJson(PlannedMoveSchema, move)),
  };
  process.stdout.write(await dataText(output, data));
}
