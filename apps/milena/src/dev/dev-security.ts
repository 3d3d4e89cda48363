import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { CommandFailure } from '@milena/cli-runtime';
import { isReachableHost } from '@milena/config';
import { LOOPBACK_HOSTS, SecurityDirectory } from '../commands/security/security-directory';
import { devNodeDirectory } from './dev-directories';
import { DEV_KINDS } from './dev-kinds';
import type { DevOptions } from './dev-options';
import type { DevState } from './dev-state';

/**
 * With `--secure`, creates the dev cluster's CA at its first start, and issues a new certificate for each service at
 * every start.
 */
export async function secureCluster(
  state: DevState,
  { secure, data, listen, advertise }: DevOptions,
): Promise<SecurityDirectory | undefined> {
  if (secure !== true) return undefined;
  const dir = new SecurityDirectory(join(data, 'security'));
  if (!dir.isMade) {
    if (state.controllers.some(({ id }) => existsSync(devNodeDirectory(data, 'controller', id))))
      throw new CommandFailure(
        2,
        `${data} contains a cluster that was created without --secure: use another --data directory`,
      );
    await dir.make();
  }
  const others = [listen ?? '', advertise ?? ''].filter(isReachableHost);
  const hosts = [...new Set([...LOOPBACK_HOSTS, ...others])];
  const issued = DEV_KINDS.flatMap(({ role, group }) =>
    state[group].map(({ id }) => dir.issue(`${role}-${id}`, { roles: [role], hosts })),
  );
  await Promise.all(issued);
  return dir;
}
