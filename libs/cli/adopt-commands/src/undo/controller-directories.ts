import { resolve } from 'node:path';
import { CommandFailure } from '@milena/cli-runtime';
import type { Disk } from '@milena/platform';
import { KEPT_DIRECTORY, nodeState, readAdoption, readIdentity } from '../node/kept-files';
import type { AdoptionPlan } from '../plan/adoption-plan';

/**
 * Maps the ids of the controllers to their metadata directories: those on this machine, and `copies` of others. Throws a
 * CommandFailure for a copy that is not that of an adopted controller of the plan.
 */
export function controllerDirectories(
  disk: Disk,
  plan: AdoptionPlan,
  copies: readonly string[],
): ReadonlyMap<number, string> {
  const controllers = plan.nodes.filter(({ isController }) => isController);
  const found = new Map<number, string>();
  for (const copy of copies.map((path) => resolve(path))) {
    const id = readIdentity(disk, `${copy}/${KEPT_DIRECTORY}`)?.nodeId;
    const controller = controllers.find(({ nodeId }) => nodeId === id);
    if (controller === undefined || readAdoption(disk, copy).planId !== plan.id) {
      throw new CommandFailure(2, `${copy} has no ${KEPT_DIRECTORY} of a controller that was adopted with this plan`);
    }
    found.set(controller.nodeId, copy);
  }
  for (const node of controllers) if (nodeState(disk, node) !== 'elsewhere') found.set(node.nodeId, node.metadataDir);
  return found;
}
