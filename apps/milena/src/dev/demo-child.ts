import { stopChild } from '@milena/telemetry';
import { spawnService } from './service-child';

const STOP_WITHIN_MS = 5_000;

/** The process that runs the demo clients, separately from the cluster. */
export interface DemoChild {
  stop(): Promise<void>;
}

/**
 * Starts the demo against a ready cluster. The child process exits with this one, and reports its failures on stderr.
 */
export function startDemo(bootstrap: string): DemoChild {
  const argv = [process.execPath, process.argv[1] ?? '', 'demo-traffic', '--bootstrap-server', bootstrap];
  const child = spawnService(argv, process.env);
  child.on('error', (error) => process.stderr.write(`milena: failed to start the demo: ${error.message}\n`));
  return { stop: () => stopChild(child, { stallTimeoutMs: STOP_WITHIN_MS, onProgress() {} }) };
}
