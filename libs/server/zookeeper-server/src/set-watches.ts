import { sleep } from '@milena/platform';
import { catchUpWatches, type RequestOf, type WatchKind } from '@milena/zookeeper';
import type { AttachedClient } from './attached-client';
import { createEventSender } from './event-sender';
import type { ServerParts } from './server-parts';

type SetWatches = RequestOf<'setWatches' | 'setWatches2'>;

interface WatchContext {
  readonly client: AttachedClient;
  readonly parts: ServerParts;
}

/** Watches that are restored in one turn of the event loop. */
const SLICE_WATCHES_MAX = 2_000;
const NO_WATCHES = { data: [], exist: [], child: [], persistent: [], persistentRecursive: [] };
const KINDS = Object.keys(NO_WATCHES) as (keyof typeof NO_WATCHES)[];

/**
 * Restores the watches of a client's previous connection, and sends the events that the client missed. Returns false if
 * the watches exceed a limit or the connection closes. Each slice of a large request sees the tree as it is then, as if
 * the client had sent several requests, which the Java client does.
 */
export function setWatches(request: SetWatches, context: WatchContext): boolean | Promise<boolean> {
  const count = KINDS.reduce((sum, kind) => sum + request[kind].length, 0);
  return count <= SLICE_WATCHES_MAX ? restore(request, context) : restoreInSlices(request, context);
}

async function restoreInSlices(request: SetWatches, context: WatchContext): Promise<boolean> {
  for (const kind of KINDS) {
    for (let first = 0; first < request[kind].length; first += SLICE_WATCHES_MAX) {
      await sleep(context.parts.platform.timers, 0);
      while (context.parts.sendingEvents() !== undefined) await context.parts.sendingEvents();
      const slice = { ...request, ...NO_WATCHES, [kind]: request[kind].slice(first, first + SLICE_WATCHES_MAX) };
      // Nothing would remove a watch that is added after the connection has closed.
      if (context.client.isClosing || !restore(slice, context)) return false;
    }
  }
  return true;
}

/** Sets one watch. Returns false, and logs the rejection, if it exceeds a limit. */
export function tryWatch(kind: WatchKind, path: string, { client, parts }: WatchContext): boolean {
  const isSet = parts.watches.tryAdd(client, kind, path);
  if (!isSet) parts.rejections.log('watches', { client: client.channel.remoteAddress });
  return isSet;
}

function restore(request: SetWatches, context: WatchContext): boolean {
  const { client, parts } = context;
  const tree = parts.authorization.treeOf(client) ?? parts.tree();
  const { missed, armed } = catchUpWatches(tree, request);
  if (!armed.every(({ kind, path }) => tryWatch(kind, path, context))) return false;
  const send = createEventSender({ tree, before: parts.tree().znodes });
  for (const event of missed) send(client, event);
  return true;
}
