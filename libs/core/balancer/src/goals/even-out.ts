import type { Steps } from '@milena/model';
import type { Broker, Layout, Partition } from '../layout';
import type { StepBudget } from '../step-budget';

/** Something that brokers have a number of and can hand to each other: replicas, or preferred leaderships. */
export interface Counted {
  countOf(broker: Broker): number;
  /** A partition of which `from` can hand one to `to` without harming a goal of higher priority. */
  find(from: Broker, to: Broker): Partition | undefined;
  /** Hands one over. The same call with the brokers exchanged undoes it. */
  transfer(partition: Partition, from: Broker, to: Broker): void;
}

interface Node {
  readonly broker: Broker;
  count: number;
  /** The nodes for which `find` has failed in this round. A failure is expensive: it looks at all the broker's partitions. */
  blocked?: Set<Node>;
  /** Whether the node has no path to a node with a count that is lower by two. */
  settled: boolean;
}

/** The last node of a path, and the path to the node before it. */
interface Path {
  readonly node: Node;
  readonly previous?: Path;
}

/**
 * Evens out a count over the open brokers, until no broker can pass one to a broker that has two fewer, either directly
 * or along a chain of brokers (an augmenting path). Each transfer lowers the sum of the squared counts, so this ends.
 * Returns whether anything was transferred.
 */
export function* evenOut({ open, budget }: Layout, counted: Counted): Steps<boolean> {
  let rounds = 0;
  // A transfer can make a blocked one possible, so only a round without transfers proves that nothing is left to do.
  while (yield* round(open, counted, budget)) rounds++;
  return rounds > 0;
}

function* round(brokers: readonly Broker[], counted: Counted, budget: StepBudget): Steps<boolean> {
  const nodes = brokers.map((broker): Node => ({ broker, count: counted.countOf(broker), settled: false }));
  let transferred = false;
  for (;;) {
    if (budget.endsStep(nodes.length)) yield;
    // Ties go by the total number of replicas, so that evening out a topic also works towards even totals.
    nodes.sort((left, right) => left.count - right.count || left.broker.replicas - right.broker.replicas);
    const source = nodes.findLast(({ settled }) => !settled);
    if (source === undefined || source.count - (nodes[0]?.count ?? 0) < 2) return transferred;
    const path = yield* shortestPath(source, nodes, counted, budget);
    if (path === undefined || !transferAlong(path, counted)) continue;
    source.count--;
    path.node.count++;
    transferred = true;
  }
}

/** Searches breadth first for a node whose count is lower by two. If there is none, the nodes reached are settled. */
function* shortestPath(
  source: Node,
  nodes: readonly Node[],
  counted: Counted,
  budget: StepBudget,
): Steps<Path | undefined> {
  const queue: Path[] = [{ node: source }];
  const reached = new Set([source]);
  for (const previous of queue) {
    const from = previous.node;
    for (const node of nodes) {
      if (node.settled || from.blocked?.has(node) === true || reached.has(node)) continue;
      if (counted.find(from.broker, node.broker) === undefined) (from.blocked ??= new Set()).add(node);
      else if (node.count <= source.count - 2) return { node, previous };
      else {
        reached.add(node);
        queue.push({ node, previous });
      }
      if (budget.endsStep(1)) yield;
    }
  }
  for (const node of reached) node.settled = true;
  return undefined;
}

/** Makes all transfers of a path, last first, or none: one transfer can use up the only partition that suited another. */
function transferAlong({ node, previous }: Path, counted: Counted): boolean {
  if (previous === undefined) return true;
  const from = previous.node;
  const partition = counted.find(from.broker, node.broker);
  if (partition === undefined) {
    (from.blocked ??= new Set()).add(node);
    return false;
  }
  counted.transfer(partition, from.broker, node.broker);
  if (transferAlong(previous, counted)) return true;
  counted.transfer(partition, node.broker, from.broker);
  return false;
}
