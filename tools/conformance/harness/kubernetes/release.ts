// Installs and upgrades releases of the chart, and replaces their pods and volumes.
import { expect, untilSlowly, type RunOptions } from '../process.ts';
import { chart } from './chart.ts';
import type { Kubernetes, KubernetesObject } from './kubernetes.ts';

/** The time for one pod to start and become ready on a busy machine. */
const podReadyMs = 180_000;

/** Longer than the five minutes for which Helm waits for a hook. */
const helmMs = 330_000;

const isPodReady = ({ metadata, status }: KubernetesObject) =>
  metadata.deletionTimestamp === undefined &&
  status.conditions?.some(({ type, status }) => type === 'Ready' && status === 'True');

/** The release `name` in `namespace` of a node from `startKubernetes`. */
export function releaseOf(kubernetes: Kubernetes, { name, namespace }: { name: string; namespace: string }) {
  const kubectl = (args: readonly string[], options?: RunOptions) =>
    kubernetes.kubectl(['--namespace', namespace, ...args], options);
  const get = <Output = { items: KubernetesObject[] }>(...args: string[]) =>
    kubernetes.get<Output>('--namespace', namespace, ...args);
  // The pod of the hook's Job belongs to no workload, and remains after a failure.
  const selector = `app.kubernetes.io/instance=${name},app.kubernetes.io/component!=scale-brokers`;
  const pods = async () => (await get('pods', '--selector', selector)).items;

  /** Waits until every workload has its final pods and all are ready. Throws as soon as a container has crashed. */
  async function settled() {
    await untilSlowly(`the pods of ${name} to be ready`, 3 * podReadyMs, async () => {
      const { items } = await get('statefulsets,deployments,pods', '--selector', selector);
      const current = items.filter(({ kind }) => kind === 'Pod');
      const workloads = items.filter(({ kind }) => kind !== 'Pod');
      const crashed = current.find(({ status }) => (status.containerStatuses?.[0]!.restartCount ?? 0) > 0);
      expect(crashed === undefined, `the container of ${crashed?.metadata.name} has restarted`);
      const isUpdated = ({ metadata, spec, status }: KubernetesObject) =>
        status.observedGeneration === metadata.generation && status.updatedReplicas === spec.replicas;
      const replicas = workloads.reduce((sum, { spec }) => sum + spec.replicas!, 0);
      return workloads.every(isUpdated) && current.length === replicas && current.every(isPodReady);
    });
  }

  return {
    pods,
    settled,
    kubectl,
    /** Installs the release, or merges `values` into those that it has. Resolves when the rollout is complete. */
    async apply(values: object, options: readonly string[] = []) {
      const args = ['upgrade', '--install', name, chart, '--namespace', namespace, '--reuse-values', '--values', '-'];
      await kubernetes.helm([...args, ...options], { input: JSON.stringify(values), timeoutMs: helmMs });
      await settled();
    },
    /** Rolls the release back to a revision. Resolves when the rollout is complete. */
    async rollBack(revision: number) {
      await kubernetes.helm(['rollback', name, `${revision}`, '--namespace', namespace], { timeoutMs: helmMs });
      await settled();
    },
    /** Runs `milena` in the release's CLI pod, and returns its standard output. */
    cli: async (...args: string[]) =>
      (await kubectl(['exec', `deployment/${name}-cli`, '--', 'milena', ...args])).stdout,
    /** The log directory of a controller or broker pod, as a path of this machine. */
    async logDirectory(pod: string) {
      const claim = await get<KubernetesObject>('persistentvolumeclaim', `data-${pod}`);
      return `${(await get<KubernetesObject>('persistentvolume', claim.spec.volumeName!)).spec.local!.path}/data`;
    },
    /** Deletes a pod and its claim, so that the StatefulSet creates both again. */
    async replaceVolume(pod: string) {
      await kubectl(['delete', 'persistentvolumeclaim', `data-${pod}`, '--wait=false']);
      await kubectl(['delete', 'pod', pod]);
      await settled();
    },
    /** The pods, warnings and last log lines of the whole namespace, for a failure message. */
    async describe() {
      const commands = [
        ['get', 'pods,persistentvolumeclaims', '-o', 'wide'],
        ['get', 'events', '--field-selector', 'type=Warning,reason!=Unhealthy'],
        ['logs', '--selector', 'app.kubernetes.io/name=milena', '--prefix', '--tail', '25', '--ignore-errors'],
        ['logs', '--selector', 'app.kubernetes.io/name=milena', '--prefix', '--previous', '--ignore-errors'],
      ];
      const outputs = await Promise.all(commands.map((args) => kubectl(args, { anyExit: true })));
      return outputs.map(({ stdout }) => stdout).join('\n');
    },
  };
}

export type HelmRelease = ReturnType<typeof releaseOf>;
