import { durationMs } from '@bufbuild/protobuf/wkt';
import {
  ZnodeWatch_Kind,
  ZnodeSchema,
  ZnodeService,
  ZnodeSessionSchema,
  ZnodeWatchSchema,
} from '@milena/proto/admin/znode';
import { isUtf8 } from 'node:buffer';
import { printObject, type GatewayOptions } from '@milena/cli-runtime';
import { allPages, messageJson, printMessage, printMessages, withGateway } from '@milena/cli-runtime/gateway';
import { warnOfUnreachable } from '../warn-of-unreachable';

/** `milena znode get`. */
export async function getZnode(path: string, options: GatewayOptions): Promise<void> {
  const { znode } = await withGateway(options, (gateway) => gateway.client(ZnodeService).getZnode({ path }));
  if (znode === undefined) return;
  if (options.output !== 'table') return printMessage(options.output, ZnodeSchema, znode);
  const acl = znode.acl.map(({ scheme, id, permissions }) => `${scheme}:${id}:${permissions}`).join();
  const stat = messageJson(ZnodeSchema, znode)['stat'] as object;
  await printObject('table', { path, data: dataCell(znode.data), acl, ...stat });
}

/** `milena znode list`. */
export async function listZnodes(path: string, options: GatewayOptions): Promise<void> {
  const pages = await withGateway(options, (gateway) =>
    allPages((page) => gateway.client(ZnodeService).listZnodes({ ...page, path })),
  );
  await printMessages(
    options.output,
    ZnodeSchema,
    pages.flatMap(({ znodes }) => znodes),
    [
      { heading: 'PATH', cell: (znode) => znode.path },
      { heading: 'BYTES', cell: ({ stat }) => stat?.sizeBytes ?? '-' },
      { heading: 'CHILDREN', cell: ({ stat }) => stat?.childCount ?? '-' },
      { heading: 'VERSION', cell: ({ stat }) => stat?.version ?? '-' },
      { heading: 'EPHEMERAL OWNER', cell: ({ stat }) => stat?.ephemeralOwner || '-' },
    ],
  );
}

/** `milena znode sessions`. */
export async function listSessions(options: GatewayOptions): Promise<void> {
  const pages = await withGateway(options, (gateway) =>
    allPages((page) => gateway.client(ZnodeService).listSessions(page)),
  );
  await printMessages(
    options.output,
    ZnodeSessionSchema,
    pages.flatMap(({ sessions }) => sessions),
    [
      { heading: 'SESSION', cell: ({ sessionId }) => sessionId },
      { heading: 'TIMEOUT MS', cell: ({ timeout }) => timeout && durationMs(timeout) },
      { heading: 'SHIM', cell: ({ shimId }) => shimId },
      { heading: 'CLIENT', cell: ({ clientAddress }) => clientAddress || '-' },
      { heading: 'EPHEMERALS', cell: ({ ephemeralCount }) => ephemeralCount },
      { heading: 'PATHS', cell: ({ ephemeralPaths }) => ephemeralPaths.join() || '-' },
    ],
  );
  warnOfUnreachable(pages);
}

/** `milena znode watches`. */
export async function listWatches(
  path: string,
  options: GatewayOptions & { readonly session?: string },
): Promise<void> {
  const pages = await withGateway(options, (gateway) =>
    allPages((page) => gateway.client(ZnodeService).listWatches({ ...page, path, sessionId: options.session ?? '' })),
  );
  await printMessages(
    options.output,
    ZnodeWatchSchema,
    pages.flatMap(({ watches }) => watches),
    [
      { heading: 'PATH', cell: (watch) => watch.path },
      { heading: 'KIND', cell: ({ kind }) => ZnodeWatch_Kind[kind].toLowerCase() },
      { heading: 'SESSION', cell: ({ sessionId }) => sessionId },
      { heading: 'SHIM', cell: ({ shimId }) => shimId },
    ],
  );
  warnOfUnreachable(pages);
}

function dataCell(data: Uint8Array | undefined): string {
  if (data === undefined) return 'null';
  const bytes = Buffer.from(data);
  return isUtf8(bytes) ? bytes.toString() : `base64:${bytes.toString('base64')}`;
}
