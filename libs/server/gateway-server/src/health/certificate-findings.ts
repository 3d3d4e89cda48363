import { toJson } from '@bufbuild/protobuf';
import { timestampFromMs, TimestampSchema } from '@bufbuild/protobuf/wkt';
import { nodeName } from '@milena/admin-api';
import { shellWord } from '@milena/model';
import { agreeing, namedNodes, type Finding, type NodeReport } from './finding';

const KINDS = [
  {
    code: 'CERTIFICATE_EXPIRING',
    store: 'keystore',
    what: 'a TLS certificate',
    action: ({ roles }: NodeReport) =>
      'Issue a new certificate with the same hosts and roles, starting with that node: ' +
      `\`milena certificate CA_DIRECTORY NAME --host HOST ${roles.map((role) => `--role ${shellWord(role)} `).join('')}--force\`. ` +
      "Replace the node's keystore file with it; no restart is needed.",
  },
  {
    code: 'CA_EXPIRING',
    store: 'truststore',
    what: 'a trusted CA certificate',
    action: () =>
      'If no certificate depends on that CA, remove it from the truststore files. Otherwise create a new CA with ' +
      '`milena init DIRECTORY --no-server`, and follow the manual page on certificate rotation.',
  },
] as const;

/** Describes the nodes with a certificate that has expired, or expires within `warningMs`. */
export function certificateFindings(
  nodes: readonly NodeReport[],
  { nowMs, warningMs }: { readonly nowMs: number; readonly warningMs: number },
): readonly Finding[] {
  const due = nodes
    .flatMap((node) => node.certificateExpiries.map((expiry) => ({ node, ...expiry })))
    .filter(({ expiresMs }) => expiresMs - nowMs < warningMs);
  return KINDS.flatMap(({ code, store, what, action }): readonly Finding[] => {
    const expiries = due.filter((each) => each.store === store);
    const [first] = expiries.toSorted((left, right) => left.expiresMs - right.expiresMs);
    if (first === undefined) return [];
    const affected = [...new Set(expiries.map(({ node }) => node))];
    const subject = `${namedNodes('Node', affected)} ${agreeing(affected.length, 'has', 'have')} ${what}`;
    // The JSON of a Timestamp is an RFC 3339 time in UTC.
    const time = toJson(TimestampSchema, timestampFromMs(Math.max(0, first.expiresMs)));
    const problem =
      `${subject} that ${first.expiresMs <= nowMs ? 'has expired' : 'expires soon'}. New connections that depend on it ` +
      `fail from ${time}, first at listener ${first.listener} of node ${first.node.nodeId}.`;
    return [{ code, problem, action: action(first.node), resources: affected.map(({ nodeId }) => nodeName(nodeId)) }];
  });
}
