// Finds cycles in a graph with Tarjan's algorithm for strongly connected components.

/** Groups of two or more nodes that can all reach each other; `edges` maps a node to those it points at. */
export function findCycles(edges) {
  const order = new Map();
  const lowest = new Map();
  const open = [];
  const isOpen = new Set();
  const cycles = [];

  function visit(node) {
    order.set(node, order.size);
    lowest.set(node, order.get(node));
    open.push(node);
    isOpen.add(node);
    for (const next of edges.get(node) ?? []) {
      if (!order.has(next)) visit(next);
      if (isOpen.has(next)) lowest.set(node, Math.min(lowest.get(node), lowest.get(next)));
    }
    if (lowest.get(node) !== order.get(node)) return;
    const cycle = open.splice(open.indexOf(node));
    for (const each of cycle) isOpen.delete(each);
    if (cycle.length > 1) cycles.push(cycle.sort());
  }

  for (const node of edges.keys()) if (!order.has(node)) visit(node);
  return cycles;
}
