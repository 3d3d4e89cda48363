import { BlockList } from 'node:net';

/**
 * A `blockList` for a server that asks `isRefused` of each address. What it blocks is closed before a Socket is made of it,
 * which spares a flood of connections much of its garbage. Node 20 does not look at it.
 */
export function blockList(isRefused: (address: string) => boolean): BlockList {
  return Object.assign(new BlockList(), { check: isRefused });
}
