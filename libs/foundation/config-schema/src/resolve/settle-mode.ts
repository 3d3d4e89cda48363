import type { ConfigEntry, ConfigProblem } from '../config-value';
import { ZOOKEEPER_MODE_KEYS } from '../keys/zookeeper-mode-keys';

/** Of a broker that ZooKeeper is to give one. */
const NO_ID = -1;

/**
 * Adds what a configuration in ZooKeeper mode says without words: that the node is a broker, and its id. In KRaft mode,
 * `broker.id` stands in for a missing `node.id`, and the other keys of ZooKeeper mode are removed with a warning each.
 */
export function settleMode(written: Map<string, ConfigEntry>): readonly ConfigProblem[] {
  const zookeeper = written.get('zookeeper.connect');
  const imply = (key: string, text: string, { origin }: ConfigEntry): void => {
    if (!written.has(key)) written.set(key, { key, text, origin });
  };
  const id = written.get('broker.id');
  if (zookeeper !== undefined && !written.has('process.roles')) {
    imply('process.roles', 'broker', zookeeper);
    imply('node.id', id?.text ?? `${NO_ID}`, id ?? zookeeper);
    imply('controller.listener.names', 'CONTROLLER', zookeeper);
    return [];
  }
  if (id !== undefined && !written.has('node.id')) {
    imply('node.id', id.text, id);
    written.delete('broker.id');
  }
  const message = 'is a key of ZooKeeper mode, which process.roles excludes; it has no effect';
  return Object.keys(ZOOKEEPER_MODE_KEYS).flatMap((key) => {
    const entry = written.get(key);
    return entry !== undefined && written.delete(key) ? [{ origin: entry.origin, key, message, omitsValue: true }] : [];
  });
}
