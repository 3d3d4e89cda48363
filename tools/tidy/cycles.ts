// Finds cycles in a graph with Tarjan's algorithm for strongly connected components.

/** Groups of two or more nodes that can all reach each other; `edges` maps a node to those it points at. */
export function findCycles(edges: ReadonlyMap<string, readonly string[]>) {
  const order = new Map<string, number>();
  const lowest = new Map<string, number>();
  const open: string[] = [];
  const isOpen = new Set<string>();
  const cycles: string[][] = [];

  function visit(node: string) {
    lowest.set(node, order.size);
    order.set(node, order.size);
    open.push(node);
    isOpen.add(node);
    for (const next of edges.get(node) ?? []) {
      if (!order.has(next)) visit(next);
      if (isOpen.has(next)) lowest.set(node, Math.min(...[node, next].map((each) => lowest.get(each) ?? Infinity)));
    }
    if (lowest.get(node) !== order.get(node)) return;
    const cycle = open.splice(open.indexOf(node));
    for (const each of cycle) isOpen.delete(each);
    if (cycle.length > 1) cycles.push(cycle.sort());
  }

  for (const node of edges.keys()) if (!order.has(node)) visit(node);
  return cycles;
}
