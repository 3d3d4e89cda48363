import { sessionIdText } from '../sessions/session-id';
import type { ConnectionStatistics } from './connection-statistics';

/** One client, as `stat` and `cons` list it. */
export interface ClientStatus {
  /** Remote address, as `host:port`. */
  readonly address: string;
  readonly queued: number;
  readonly received: number;
  readonly sent: number;
  readonly statistics: ConnectionStatistics;
  /** The client's session. Undefined until the handshake completes. */
  readonly session: { readonly id: bigint; readonly timeoutMs: number } | undefined;
}

/** A server's role in the quorum. `syncedFollowers` counts the other voters that keep up with the leader. */
export type ServerRole =
  | { readonly mode: 'leader'; readonly syncedFollowers: number }
  | { readonly mode: 'follower' | 'observer' | 'standalone' | 'read-only' };

/** Server statistics reported by the four-letter words. */
export interface ServerStatus {
  /** Version in the form `3.8.4-<revision>, built on <date>`. Tools parse the leading numbers. */
  readonly version: string;
  readonly role: ServerRole;
  readonly latencyMs: { readonly min: number; readonly avg: number; readonly max: number };
  readonly received: number;
  readonly sent: number;
  readonly clients: readonly ClientStatus[];
  readonly outstanding: number;
  readonly zxid: number;
  readonly znodeCount: number;
  readonly ephemeralCount: number;
  readonly watchCount: number;
}

/** Formats the response to `srvr`. */
export function srvrText(status: ServerStatus): string {
  return `${headerText(status)}${countersText(status)}`;
}

/** Formats the response to `stat`: that of `srvr` plus the client list. */
export function statText(status: ServerStatus): string {
  const clients = status.clients.map(
    ({ address, queued, received, sent }) => ` /${address}[1](queued=${queued},recved=${received},sent=${sent})\n`,
  );
  return `${headerText(status)}Clients:\n${clients.join('')}\n${countersText(status)}`;
}

/** Formats the response to `cons`: the clients and their sessions. */
export function consText({ clients }: Pick<ServerStatus, 'clients'>): string {
  const lines = clients.map(({ address, queued, received, sent, session, statistics }) => {
    const sessionFields =
      session === undefined ? '' : `,sid=${sessionIdText(session.id)}${statistics.text(session.timeoutMs)}`;
    return ` /${address}[1](queued=${queued},recved=${received},sent=${sent}${sessionFields})\n`;
  });
  return `${lines.join('')}\n`;
}

/** Formats the response to `mntr`: one `zk_name<tab>value` per line. */
export function mntrText(status: ServerStatus): string {
  const { latencyMs, role } = status;
  const values: readonly (readonly [name: string, value: string | number])[] = [
    ['version', status.version],
    ['server_state', role.mode],
    ['avg_latency', latencyMs.avg.toFixed(4)],
    ['max_latency', Math.round(latencyMs.max)],
    ['min_latency', Math.round(latencyMs.min)],
    ['packets_received', status.received],
    ['packets_sent', status.sent],
    ['num_alive_connections', status.clients.length],
    ['outstanding_requests', status.outstanding],
    ['znode_count', status.znodeCount],
    ['watch_count', status.watchCount],
    ['ephemerals_count', status.ephemeralCount],
    ...(role.mode === 'leader' ? [['synced_followers', role.syncedFollowers] as const] : []),
  ];
  return values.map(([name, value]) => `zk_${name}\t${value}\n`).join('');
}

/** Formats `name=value` lines, for the responses to `conf` and `envi`. */
export function settingsText(settings: Readonly<Record<string, string | number>>): string {
  return Object.entries(settings)
    .map(([name, value]) => `${name}=${value}\n`)
    .join('');
}

function headerText({ version, role }: ServerStatus): string {
  const notice = role.mode === 'read-only' ? 'READ-ONLY mode; serving only read-only clients\n' : '';
  return `Zookeeper version: ${version}\n${notice}`;
}

function countersText(status: ServerStatus): string {
  const { min, avg, max } = status.latencyMs;
  return [
    `Latency min/avg/max: ${Math.round(min)}/${avg.toFixed(1)}/${Math.round(max)}`,
    `Received: ${status.received}`,
    `Sent: ${status.sent}`,
    `Connections: ${status.clients.length}`,
    `Outstanding: ${status.outstanding}`,
    `Zxid: 0x${status.zxid.toString(16)}`,
    `Mode: ${status.role.mode}`,
    `Node count: ${status.znodeCount}`,
    '',
  ].join('\n');
}
