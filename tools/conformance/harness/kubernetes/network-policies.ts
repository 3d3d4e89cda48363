// Evaluates the ingress rules of NetworkPolicies as the Kubernetes API defines them.
import { BlockList } from 'node:net';

export interface LabelSelector {
  matchLabels?: Record<string, string>;
  matchExpressions?: Requirement[];
}

interface Requirement {
  key: string;
  operator: string;
  values: string[];
}

interface PolicyPeer {
  podSelector?: LabelSelector;
  namespaceSelector?: LabelSelector;
  ipBlock?: { cidr: string };
}

interface IngressRule {
  ports?: { port: number; protocol: string }[];
  from?: PolicyPeer[];
}

export interface NetworkPolicy {
  metadata: { namespace?: string };
  spec: { podSelector: LabelSelector; ingress?: IngressRule[] };
}

/** A pod, or without `namespace` a host outside Kubernetes. */
export interface Peer {
  namespace?: string;
  labels?: Record<string, string>;
  /** The IPv4 address of a host. */
  address?: string;
}

function selects({ matchLabels = {}, matchExpressions = [] }: LabelSelector, labels: Record<string, string>) {
  const satisfies = ({ key, operator, values }: Requirement) => {
    if (operator !== 'In') throw new Error(`unsupported selector operator ${operator}`);
    return values.includes(labels[key]!);
  };
  return (
    Object.entries(matchLabels).every(([key, value]) => labels[key] === value) && matchExpressions.every(satisfies)
  );
}

function matchesPeer(
  { podSelector = {}, namespaceSelector, ipBlock }: PolicyPeer,
  policyNamespace: string | undefined,
  source: Peer,
) {
  const { namespace, labels, address } = source;
  if (ipBlock !== undefined) {
    const [network, prefix] = ipBlock.cidr.split('/');
    const block = new BlockList();
    block.addSubnet(network!, Number(prefix));
    return address !== undefined && block.check(address);
  }
  if (namespace === undefined || !selects(podSelector, labels!)) return false;
  if (namespaceSelector === undefined) return namespace === policyNamespace;
  return selects(namespaceSelector, { 'kubernetes.io/metadata.name': namespace });
}

/** Whether `source` may open a TCP connection to `port` of the pod `target`. */
export function mayConnect(
  policies: readonly NetworkPolicy[],
  { source, target, port }: { source: Peer; target: Peer; port: number },
) {
  const applicable = policies.filter(
    ({ metadata, spec }) => metadata.namespace === target.namespace && selects(spec.podSelector, target.labels!),
  );
  // A missing or empty list of ports or peers matches everything.
  const anyOf = <Item>(list: Item[] | undefined, matches: (item: Item) => boolean) =>
    !list?.length || list.some(matches);
  const admits = ({ ports, from }: IngressRule) =>
    anyOf(ports, (each) => each.port === port && each.protocol === 'TCP') &&
    anyOf(from, (peer) => matchesPeer(peer, target.namespace, source));
  return applicable.length === 0 || applicable.some(({ spec }) => spec.ingress?.some(admits));
}
