// Faults of the network between one node and the others.
import { cutLinks, delayLink, OPERATOR_ADDRESS, type Host } from '../../conformance/harness/hosts/network.ts';
import { run } from '../../conformance/harness/process.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { Node } from '../cluster/node.ts';
import { sendPacketsProgram } from '../prerequisites.ts';
import { sleepSeconds } from '../wait-for.ts';
import type { Running } from './events.ts';
import { recordEffect } from './observe-effect.ts';

/** Five times the burst that a slow link lets pass, and less than half of its queue. */
const PACKETS_TO_CONGEST = 60;

interface Cut {
  cluster: Cluster;
  node: Node;
  how: 'drop' | 'reject' | 'reset';
  direction?: string;
  peers?: string;
}

/** Sends `count` packets from each sender to each receiver of each direction. */
function sendPackets(count: number, directions: { senders: Host[]; receivers: Pick<Host, 'address'>[] }[]) {
  const pairs = directions.flatMap(({ senders, receivers }) =>
    senders.flatMap(({ namespace }) => receivers.flatMap(({ address }) => [namespace, address])),
  );
  return run(sendPacketsProgram, [`${count}`, ...pairs]);
}

/**
 * Cuts `node` off from the other nodes, or also from the clients. Returns the function that ends the cut, and resolves
 * to the seconds that it has lasted.
 */
export async function cutOff({ cluster, node, how, direction = 'both ways', peers = 'nodes' }: Cut) {
  const others = cluster.nodes.filter((each) => each !== node).map(({ host }) => host);
  if (peers === 'nodes and clients') others.push(cluster.clientHost);
  const directions = [
    ...(direction === 'outbound' ? [] : [{ senders: others, receivers: [node.host] }]),
    ...(direction === 'inbound' ? [] : [{ senders: [node.host], receivers: others }]),
  ];
  const ends = await Promise.all(directions.map((each) => cutLinks({ ...each, how })));
  const since = performance.now();
  // Every link gets a packet, because another fault of the step may take those of one peer first.
  const sent = sendPackets(1, directions);
  sent.catch(() => {}); // awaited when the cut ends
  return async () => {
    await sent;
    const removals = await Promise.all(ends.map((end) => end()));
    const seconds = (performance.now() - since) / 1000;
    for (const remove of removals) recordEffect(cluster, node, { of: 'cut', packets: await remove() });
    return seconds;
  };
}

export async function cut(event: Running<'kill'> & Cut) {
  const end = await cutOff(event);
  await sleepSeconds(event.seconds);
  // What a cut may lose depends on its length, and a busy runner is late.
  event.note(`the cut lasted ${(await end()).toFixed(1)} s`);
}

export async function delay({ cluster, node, seconds }: Running<'delay'>) {
  const end = await delayLink(node.host);
  const toOperator = { senders: [node.host], receivers: [{ address: OPERATOR_ADDRESS }] };
  await Promise.all([sendPackets(PACKETS_TO_CONGEST, [toOperator]), sleepSeconds(seconds)]);
  recordEffect(cluster, node, { of: 'delay', packets: await end() });
}
