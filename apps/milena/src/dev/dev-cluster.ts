import type { ClientSecurity } from '@milena/cli-runtime/kafka';
import type { DevNode } from './dev-node';
import type { ReadinessProbe } from './readiness-probe';
import type { ReadyProcess } from './ready-line';

/** A service of a dev cluster, and the process that runs it. */
export type DevProcess = DevNode & ReadyProcess;

/** The services of a dev cluster, running in this process or in child processes. */
export interface DevCluster {
  readonly processes: readonly DevProcess[];
  /** Never resolves. Rejects if a service fails to start or exits before the cluster is ready. */
  readonly failed: Promise<never>;
  /** Creates a readiness probe for one service. */
  probe(node: DevNode, security?: ClientSecurity): ReadinessProbe;
  /** Stops the stateless services, then brokers, then controllers, and calls `onProgress` after each step. */
  stop(onProgress: () => void): Promise<void>;
}
