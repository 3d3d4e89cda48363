import type { Command } from 'commander';
import { addBalancingCommands } from './balancing/balancing-definitions';
import { addRegistrationCommands } from './broker/registration-definitions';
import { addStrayCommands } from './broker/stray-definitions';
import { addClusterCommands } from './cluster/cluster-definitions';
import { addDebugCommands } from './debug/debug-definitions';
import { addNodeCommands } from './node/node-definitions';
import { addQuotaCommands } from './quota/quota-definitions';
import { addWhoami } from './security/whoami-definition';
import { addRecordCommands } from './topic/record-definitions';
import { addVerifyCommands } from './topic/verify-definition';
import { addTransactionCommands } from './transaction/transaction-definitions';
import { addUsageCommands } from './usage/usage-definitions';
import { addZnodeCommands } from './znode/znode-definitions';

/** Adds the commands that call the admin gateway. Each definition imports its implementation only when it runs. */
export function addAdminCommands(program: Command): void {
  addClusterCommands(program);
  addNodeCommands(program);
  addUsageCommands(program);
  addBalancingCommands(program);
  addZnodeCommands(program);
  addDebugCommands(program);
  addRegistrationCommands(program);
  addStrayCommands(program);
  addTransactionCommands(program);
  addQuotaCommands(program);
  addWhoami(program);
  addRecordCommands(program);
  addVerifyCommands(program);
}
