import { ByteReader, unlessMalformed } from '@milena/bytes';
import {
  createAccessCheck,
  isZnodePath,
  readRequest,
  readRequestHeader,
  type ClientIdentity,
  type Operation,
  type Reply,
  type RequestOf,
  type Session,
  type ZookeeperRequest,
} from '@milena/zookeeper';
import { handleRead } from './handle-read';
import type { AttachedClient } from './attached-client';
import { authenticatedIdentities, shownIdentities, withIdentity } from './client-identities';
import type { RejectionLog } from './rejection-log';
import { needsAuthentication, type SaslExchange } from './sasl-authentication';
import type { ServerParts } from './server-parts';
import { setWatches, tryWatch } from './set-watches';

/** Maximum time that a sync waits for the active controller and the metadata log. */
const SYNC_WAIT_MAX_MS = 5_000;

/** The outcome of a request: the reply and any effect on the connection. */
export interface RequestOutcome {
  /** The reply to send; undefined if the connection is closed without one. */
  readonly reply: Reply | undefined;
  /** zxid for the reply header. Default: the tree's last zxid. */
  readonly zxid?: number;
  /** If set, the connection's new identities. */
  readonly identities?: readonly ClientIdentity[];
  /** If set, the connection is closed after the reply, for this reason. */
  readonly closing?: string;
}

/** The client that sent a request, and the server state needed to handle it. */
export interface HandlerContext {
  readonly client: AttachedClient;
  readonly session: Session;
  readonly parts: ServerParts;
  /** The connection's SASL exchange; undefined if the port has no SASL. */
  readonly login: SaslExchange | undefined;
}

const NOTHING: Reply = { kind: 'nothing' };

/** Handles a request from local state. Only sync, sasl and setWatches may complete asynchronously. */
export function handleRequest(
  operation: Operation | undefined,
  packet: Buffer,
  context: HandlerContext,
): RequestOutcome | Promise<RequestOutcome> {
  if (needsAuthentication(context.parts.logins, context.session) && operation !== 'sasl' && operation !== 'auth') {
    logRejection('saslRequired', context);
    return { ...rejected('SessionClosedRequireSaslAuth'), zxid: 0, closing: 'SASL authentication required' };
  }
  if (operation === undefined) return rejected('Unimplemented');
  const request = tryReadRequest(operation, packet);
  return request === undefined ? rejected('MarshallingError') : dispatch(request, context);
}

function dispatch(request: ZookeeperRequest, context: HandlerContext): RequestOutcome | Promise<RequestOutcome> {
  const { client, session, parts } = context;
  const { watches } = parts;
  switch (request.operation) {
    case 'ping':
      return { reply: NOTHING };
    case 'sync':
      return session.isReadOnly ? rejected('NotReadOnly') : sync(request, context);
    case 'auth': {
      const identities = withIdentity(session.identities, request, parts.sha1);
      if (identities === undefined) return { ...rejected('AuthFailed'), zxid: 0, closing: 'addAuth failed' };
      return { reply: NOTHING, zxid: 0, identities };
    }
    case 'sasl':
      if (context.login !== undefined) return authenticate(context.login, request, context);
      logRejection('saslDisabled', context);
      return rejected('Unimplemented');
    case 'whoAmI':
      return { reply: { kind: 'identities', identities: shownIdentities(session.identities) } };
    case 'getEphemerals':
      return { reply: { kind: 'children', children: ephemerals(request.path, context) } };
    case 'addWatch': {
      if (!isZnodePath(request.path)) return rejected('BadArguments');
      const kind = request.mode === 'persistent' ? 'persistent' : 'recursive';
      return tryWatch(kind, request.path, context) ? { reply: { kind: 'number', value: 0 } } : rejected('ThrottledOp');
    }
    case 'checkWatches':
      return watches.has(client, request.path, request.selection) ? { reply: NOTHING } : rejected('NoWatcher');
    case 'removeWatches':
      return watches.remove(client, request.path, request.selection) ? { reply: NOTHING } : rejected('NoWatcher');
    case 'setWatches':
    case 'setWatches2': {
      const isSet = setWatches(request, context);
      return isSet instanceof Promise ? isSet.then(setWatchesOutcome) : setWatchesOutcome(isSet);
    }
    case 'exists':
    case 'getData':
    case 'getChildren':
    case 'getChildren2':
    case 'getAcl':
    case 'getAllChildrenNumber':
    case 'multiRead': {
      const arm = (kind: 'data' | 'child', path: string) => tryWatch(kind, path, context);
      const tree = parts.authorization.treeOf(client) ?? parts.tree();
      return { reply: handleRead(tree, request, { isAllowed: createAccessCheck(session.identities), arm }) };
    }
    case 'reconfig':
      return rejected('ReconfigDisabled');
    case 'check':
      // `check` is valid only inside a multi.
      return rejected('Unimplemented');
    case 'closeSession':
      return { reply: NOTHING, closing: 'session closed by client' };
    default:
      // Only local read-only sessions get here: the writes of all others go to the active controller.
      if (!parts.takesZnodes()) logRejection('znodesDisabled', context);
      return rejected('NotReadOnly');
  }
}

function logRejection(kind: Parameters<RejectionLog['log']>[0], { client, parts }: HandlerContext): void {
  parts.rejections.log(kind, { client: client.channel.remoteAddress });
}

function rejected(error: (Reply & { readonly kind: 'error' })['error']): RequestOutcome & { readonly reply: Reply } {
  return { reply: { kind: 'error', error } };
}

/**
 * Waits until the tree contains everything that the active controller had committed at the time of the request. On a
 * timeout it closes the connection, like a ZooKeeper server that lost its leader: client recipes expect that of `sync`,
 * not an error.
 */
async function sync({ path }: RequestOf<'sync'>, { session, parts }: HandlerContext): Promise<RequestOutcome> {
  const { platform, fetchReadIndex, waitForZxid } = parts;
  const waitMs = Math.min(session.timeoutMs / 3, SYNC_WAIT_MAX_MS);
  const deadlineMs = platform.clock.monotonicMs() + waitMs;
  const position = await fetchReadIndex(waitMs);
  const leftMs = deadlineMs - platform.clock.monotonicMs();
  const isLevel = position !== undefined && (await waitForZxid(position, leftMs));
  return isLevel ? { reply: { kind: 'path', path } } : { reply: undefined, closing: 'sync timed out' };
}

async function authenticate(
  login: SaslExchange,
  { token }: RequestOf<'sasl'>,
  { session, parts }: HandlerContext,
): Promise<RequestOutcome> {
  const step = await login(token.toString());
  if ('rejection' in step) {
    const error = parts.logins?.isRequired === true ? 'SessionClosedRequireSaslAuth' : 'AuthFailed';
    return { ...rejected(error), zxid: 0, closing: 'SASL authentication failed' };
  }
  const proven =
    step.proven === undefined
      ? []
      : authenticatedIdentities({ scheme: 'sasl', user: step.proven.user }, parts.settings.superUsers);
  return {
    reply: { kind: 'token', token: Buffer.from(step.reply) },
    zxid: 0,
    identities: [...session.identities, ...proven],
  };
}

function ephemerals(prefix: string, { session, parts }: HandlerContext): readonly string[] {
  const owner = session.attached === undefined ? undefined : parts.tree().znodes.session(session.attached.sessionId);
  return [...(owner?.ephemerals ?? [])].filter((path) => path.startsWith(prefix)).sort();
}

function setWatchesOutcome(isSet: boolean): RequestOutcome {
  return isSet ? { reply: NOTHING } : { reply: undefined, closing: 'watch limit exceeded' };
}

/** Parses the request in a packet. Returns undefined if its body is malformed. */
export function tryReadRequest(operation: Operation, packet: Buffer): ZookeeperRequest | undefined {
  const reader = new ByteReader(packet);
  readRequestHeader(reader);
  return unlessMalformed(() => readRequest(operation, reader));
}
