import { MONITOR } from '../../../apps/milena/src/dev/dev-kinds.ts';
import type { LabNode } from './lab-node.ts';

const WITHIN_MS = 30_000;
const ACTIVE = 'kafka_controller_kafkacontroller_activecontrollercount';

/** Scrapes the named metrics of a node, in the Prometheus text format. */
export async function monitorText(node: LabNode, names: readonly string[]): Promise<string> {
  const query = new URLSearchParams(names.map((name): [string, string] => ['name[]', name]));
  const url = `http://${node.listeners[MONITOR]}/metrics?${query.toString()}`;
  return (await fetch(url, { signal: AbortSignal.timeout(WITHIN_MS) })).text();
}

/** Whether a node is the active controller. False if the node does not respond. */
export async function isController(node: LabNode): Promise<boolean> {
  const text = await monitorText(node, [ACTIVE]).catch(() => '');
  return text.includes(`\n${ACTIVE} 1\n`);
}
