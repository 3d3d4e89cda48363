// A real one-node Kubernetes in namespaces of its own. README.md describes the isolation and how to debug.
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { startInNamespaces } from '../namespaces/namespaces.ts';
import { helm, kubernetesDirectory } from '../prerequisites.ts';
import { run, untilSlowly, type RunOptions } from '../process.ts';

/** The fields of nodes, workloads, pods, claims and volumes that cases read. Each kind has some of them. */
export interface KubernetesObject {
  kind: string;
  metadata: {
    name: string;
    uid: string;
    generation?: number;
    deletionTimestamp?: string;
    labels: Record<string, string>;
  };
  spec: { replicas?: number; nodeName?: string; volumeName?: string; local?: { path: string } };
  status: {
    conditions?: { type: string; status: string }[];
    containerStatuses?: { restartCount: number }[];
    observedGeneration?: number;
    updatedReplicas?: number;
  };
}

export type Kubernetes = Awaited<ReturnType<typeof startKubernetes>>;

/** The node's IP address, as in node.sh. Only programs in the node's network namespace can reach it. */
export const nodeAddress = '10.99.0.1';

/** How long the node's DNS may return the old address of a pod, as in node.sh. */
export const dnsCacheSeconds = 5;

function clientsOf({ state, pid }: { state: string; pid: string }) {
  // Not the PID namespace: nsenter would fork, and a signal would not reach the program.
  const launcher = ['nsenter', '--target', pid, '--net', '--mount'];
  const env = { KUBECONFIG: join(state, 'kubeconfig'), HOME: state };
  const inside: typeof run = (command, args, options) =>
    run(launcher[0]!, [...launcher.slice(1), command, ...args], { env, ...options });
  const kubectl = (args: string[], options?: RunOptions) =>
    inside(join(kubernetesDirectory(), 'kubernetes', 'bin', 'kubectl'), args, options);
  const ctr = (args: readonly string[]) => inside('ctr', ['--namespace', 'k8s.io', ...args], { timeoutMs: 300_000 });
  return {
    /** The command line that runs the program after it in the node's network, with the cluster's DNS. */
    launcher,
    /** Like `run`, in the node's network. Paths must be absolute. */
    run: inside,
    kubectl,
    helm: (args: readonly string[], options?: RunOptions) => inside(helm(), args, options),
    /** The parsed output of `kubectl get`. */
    get: async <Output = { items: KubernetesObject[] }>(...args: string[]): Promise<Output> =>
      JSON.parse((await kubectl(['get', ...args, '-o', 'json'])).stdout),
    apply: (items: readonly object[]) =>
      kubectl(['apply', '-f', '-'], { input: JSON.stringify({ apiVersion: 'v1', kind: 'List', items }) }),
    /** Imports a docker-archive or an OCI archive. */
    importImage: (file: string) => ctr(['images', 'import', file]),
    tagImage: (name: string, newName: string) => ctr(['images', 'tag', name, newName]),
  };
}

/** A default storage class with `count` empty volumes in `directory`. A released volume is never bound again. */
function localVolumes(directory: string, count: number) {
  const storageClass = {
    apiVersion: 'storage.k8s.io/v1',
    kind: 'StorageClass',
    metadata: { name: 'local', annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' } },
    provisioner: 'kubernetes.io/no-provisioner',
    volumeBindingMode: 'WaitForFirstConsumer',
  };
  const onNode = { matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'Exists' }] };
  const volumes = Array.from({ length: count }, (_, index) => {
    const path = join(directory, `${index}`);
    // As on a new ext4 file system.
    mkdirSync(join(path, 'lost+found'), { recursive: true });
    const spec = {
      storageClassName: 'local',
      capacity: { storage: '1Ti' },
      accessModes: ['ReadWriteOnce'],
      local: { path },
      nodeAffinity: { required: { nodeSelectorTerms: [onNode] } },
    };
    return { apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name: `volume-${index}` }, spec };
  });
  return [storageClass, ...volumes];
}

/**
 * Starts the node with `volumes` persistent volumes, and resolves when it is Ready. The node ends and its files are
 * removed on `stop()`, when this process ends, or after `lifetimeMs`.
 */
export function startKubernetes({ lifetimeMs, volumes }: { lifetimeMs: number; volumes: number }) {
  const path = ['kubernetes', 'dns'].map((name) => join(kubernetesDirectory(), name, 'bin'));
  const script = join(import.meta.dirname, 'node.sh');
  return startInNamespaces({ name: 'kubernetes', script, path, lifetimeMs }, async (node) => {
    const clients = clientsOf(node);
    await clients.importImage(join(kubernetesDirectory(), 'pause.tar'));
    await clients.apply(localVolumes(join(node.state, 'volumes'), volumes));
    await untilSlowly('the node to be Ready', 180_000, async () => {
      const [node] = (await clients.get('nodes')).items;
      return node?.status.conditions!.some(({ type, status }) => type === 'Ready' && status === 'True');
    });
    return clients;
  });
}
