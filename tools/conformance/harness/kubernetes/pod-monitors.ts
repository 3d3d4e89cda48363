// Checks the jobs that the Prometheus Operator makes of the chart's PodMonitors.
import { deepStrictEqual, match, rejects } from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseAllDocuments } from 'yaml';
import { root } from '../cluster.ts';
import { capture } from '../process.ts';
import { onlyService, renderChart } from './chart.ts';

interface PodMonitor {
  kind: string;
  metadata: { name: string; namespace: string };
  spec: { podMetricsEndpoints: { relabelings?: { targetLabel: string; replacement: string }[] }[] };
}

/** As in the operator's `generatePodMonitorConfig`, the job is NAMESPACE/NAME unless a relabeling replaces it. */
async function jobsOf(values: object, podMonitor: object = {}) {
  const monitoring = { podMonitor: { enabled: true, ...podMonitor }, networkPolicy: { from: { monitoring: 'all' } } };
  const objects = parseAllDocuments(await renderChart({ ...values, ...monitoring }));
  const monitors = objects.map((each): PodMonitor | null => each.toJS()).filter((each) => each?.kind === 'PodMonitor');
  const jobs = monitors.flatMap((monitor) =>
    monitor!.spec.podMetricsEndpoints.map(
      ({ relabelings }) =>
        relabelings?.findLast(({ targetLabel }) => targetLabel === 'job')?.replacement ??
        `${monitor!.metadata.namespace}/${monitor!.metadata.name}`,
    ),
  );
  return [...new Set(jobs)];
}

/** A cluster is one job, which the alert MilenaNodeDown selects whatever the names of the release and namespace are. */
export async function checkPodMonitors() {
  deepStrictEqual(await jobsOf({}), ['milena/kafka/milena']);
  const alerts = readFileSync(join(root, 'docker', 'monitoring', 'prometheus', 'alerts.yaml'), 'utf8');
  match('milena/NAMESPACE/RELEASE', RegExp(`^(${capture(/\bup\{job=~"(.*?)"\}/, alerts)})$`));
  const brokers = onlyService('broker', ['quorum.example.com:9093']);
  deepStrictEqual(await jobsOf(brokers, { job: 'milena-production' }), ['milena-production']);
  await rejects(jobsOf({}, { job: 'production' }), /podMonitor\/job/);
}
