import { mkdirSync } from 'node:fs';
import { resolve } from 'node:path';
import { CommandFailure } from '@milena/cli-runtime';
import { shellWord } from '@milena/model';
import { DiskError, noMeter, noTracer, silentLogger, type Platform } from '@milena/platform';
import { createNodePlatform } from '@milena/platform-node';
import type { AdoptOptions } from './adopt-options';
import { isBlocker, note, reportText } from './finding';
import { adoptNode } from './node/adopt-node';
import { checkNewConfig, loadNewConfig } from './node/check-new-config';
import { checkNode } from './node/check-node';
import { nodeState } from './node/kept-files';
import { withLocks } from './node/with-locks';
import { configPath, readPlan, type AdoptionPlan } from './plan/adoption-plan';
import { readKafkaNodes } from './plan/kafka-node';
import { makePlan, requireSameConfigs } from './plan/make-plan';
import { undoAdoption } from './undo/undo';
import { isMetadataReturned } from './undo/undo-directory';

/** `milena adopt`: plans if Kafka's configuration files are given, checks this machine's nodes, and adopts them. */
export async function adopt(options: AdoptOptions, environment: NodeJS.ProcessEnv): Promise<void> {
  const platform = createNodePlatform({ logger: silentLogger, tracer: noTracer, meter: noMeter });
  const absolute = { ...options, plan: resolve(options.plan) };
  try {
    if (options.undo) return await undoAdoption(platform.disk, absolute);
    if (isMetadataReturned(platform.disk, absolute.plan))
      throw new CommandFailure(1, `the adoption in ${absolute.plan} was undone; use a new plan directory`);
    await applyPlan(platform, await planOf(platform, absolute, environment), absolute, environment);
  } catch (cause) {
    if (!(cause instanceof DiskError)) throw cause;
    throw new CommandFailure(1, `${cause.message}; fix the cause, and run the same command again`, { cause });
  }
}

async function planOf(
  platform: Platform,
  options: AdoptOptions,
  environment: NodeJS.ProcessEnv,
): Promise<AdoptionPlan> {
  const { disk } = platform;
  if (options.config.length === 0) {
    if (options.controllers !== undefined || options.controllerDir.length + options.set.length > 0)
      throw new CommandFailure(2, '--controllers, --controller-dir and --set apply only together with --config');
    return readPlan(disk, options.plan);
  }
  const nodes = readKafkaNodes(disk, options.config);
  const begun = nodes.find((node) => ['adopting', 'adopted'].includes(nodeState(disk, node)));
  if (begun !== undefined) {
    const plan = readPlan(disk, options.plan);
    requireSameConfigs(disk, nodes, options, plan.kafkaMajorVersion);
    process.stdout.write(`The adoption of node ${begun.nodeId} has begun, so the existing plan stays unchanged.\n`);
    return plan;
  }
  // The plan contains SCRAM credentials and the passwords of the configuration files.
  mkdirSync(options.plan, { recursive: true, mode: 0o700 });
  return makePlan(platform, nodes, options, environment);
}

async function applyPlan(
  platform: Platform,
  plan: AdoptionPlan,
  options: AdoptOptions,
  environment: NodeJS.ProcessEnv,
): Promise<void> {
  const { disk } = platform;
  const local = plan.nodes.filter((node) => nodeState(disk, node) !== 'elsewhere');
  const elsewhere = plan.nodes.filter((node) => !local.includes(node));
  const pending = local.filter((node) => nodeState(disk, node) !== 'adopted');
  const serverOf = (nodeId: number) => {
    const loaded = loadNewConfig(configPath(options.plan, nodeId), environment);
    return loaded.ok ? loaded.config.server : undefined;
  };
  await withLocks(disk, pending, options.execute, async (inUse) => {
    // A blocker of the plan may be an error in a new configuration file, which would be reported twice.
    const configured = plan.findings.some(isBlocker) ? [] : pending;
    const findings = [
      ...plan.findings,
      ...elsewhere.map(({ nodeId, metadataDir }) =>
        note(`node ${nodeId} is not in ${metadataDir} on this machine; run this plan on the machine that has it`),
      ),
      ...configured.flatMap(({ nodeId }) => checkNewConfig(configPath(options.plan, nodeId), environment)),
      ...(inUse.length > 0 ? inUse : local.flatMap((node) => checkNode(disk, plan, node, serverOf(node.nodeId)))),
    ];
    process.stdout.write(reportText(findings));
    const blockers = findings.filter(isBlocker).length;
    if (blockers > 0) throw new CommandFailure(1, `the adoption has ${blockers} blocker(s); no node was changed`);
    // Only the plan can be made on a machine without nodes. Otherwise a disk that is not mounted would pass the dry run.
    if (local.length === 0 && (options.execute || options.config.length === 0))
      throw new CommandFailure(3, 'no node of the plan has its log directories on this machine');
    if (!options.execute) {
      const checked = local.map(({ nodeId }) => nodeId).join(', ') || 'none';
      process.stdout.write(
        `Dry run: no blockers. Nodes checked on this machine: ${checked}. Add --execute to adopt.\n`,
      );
      return;
    }
    for (const node of local) {
      await adoptNode(platform, plan, node);
      const command = `milena server --config ${shellWord(configPath(options.plan, node.nodeId))}`;
      process.stdout.write(`Node ${node.nodeId} is adopted. When all nodes are, start it with: ${command}\n`);
    }
  });
}
