/** The stall timeout of a node without partitions: one second less than the documented ten seconds. */
const SERVICE_MS = 9_000;
/** One sync of a broker may have to write all that the page cache holds of a segment. */
const BROKER_MS = 30_000;
/** Lets a child give up by itself, and print the reason, before its parent does. */
const PARENT_MARGIN_MS = 1_000;

/**
 * The time without progress after which a shutdown counts as stuck. `level` is 0 for the node itself, 1 for the parent
 * that would kill it, and 2 for that parent's own shutdown.
 */
export function shutdownStallTimeoutMs({ isBroker, level }: { readonly isBroker: boolean; readonly level: 0 | 1 | 2 }) {
  return (isBroker ? BROKER_MS : SERVICE_MS) + level * PARENT_MARGIN_MS;
}
