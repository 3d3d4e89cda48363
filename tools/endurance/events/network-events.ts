// Faults of the network between one node and the others.
import { cutLinks, delayLink } from '../../conformance/harness/hosts/network.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { Node } from '../cluster/node.ts';
import { sleepSeconds } from '../wait-for.ts';
import type { Running } from './events.ts';

interface Cut {
  cluster: Cluster;
  node: Node;
  how: 'drop' | 'reject' | 'reset';
  direction?: string;
  peers?: string;
}

/** Cuts `node` off from the other nodes, or also from the clients. Returns the function that ends the cut. */
export async function cutOff({ cluster, node, how, direction = 'both ways', peers = 'nodes' }: Cut) {
  const others = cluster.nodes.filter((each) => each !== node).map(({ host }) => host);
  if (peers === 'nodes and clients') others.push(cluster.clientHost);
  const ends = await Promise.all([
    ...(direction === 'outbound' ? [] : [cutLinks({ senders: others, receivers: [node.host], how })]),
    ...(direction === 'inbound' ? [] : [cutLinks({ senders: [node.host], receivers: others, how })]),
  ]);
  return () => Promise.all(ends.map((end) => end()));
}

export async function cut(event: Running<'kill'> & Cut) {
  const end = await cutOff(event);
  const since = performance.now();
  await sleepSeconds(event.seconds);
  await end();
  // What a cut may lose depends on its length, and a busy runner is late.
  event.note(`the cut lasted ${((performance.now() - since) / 1000).toFixed(1)} s`);
}

export async function delay({ node, seconds }: Running<'delay'>) {
  const end = await delayLink(node.host);
  await sleepSeconds(seconds);
  await end();
}
