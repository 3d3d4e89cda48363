// The table of all health findings.
import { deepStrictEqual } from 'node:assert';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { loadSource } from '../../../generate/load-source.ts';
import { root } from '../cluster.ts';
import { capture } from '../process.ts';
import { brokerRows, hungBrokerRows } from './broker-rows.ts';
import { certificateRows } from './certificate-rows.ts';
import { diskRows } from './disk-rows.ts';
import { loadRows } from './load-rows.ts';
import { migrationRows } from './migration-rows.ts';
import { mirrorRows } from './mirror-rows.ts';
import { placementRows } from './placement-rows.ts';
import { quorumRows } from './quorum-rows.ts';
import { registryRows } from './registry-rows.ts';
import { storeOwnershipRows } from './store-ownership-rows.ts';
import { backupKeyRows, tieringRows } from './tiering-rows.ts';

/** The secured cluster comes last, because it changes the client settings of the process. */
export const ROW_GROUPS = [
  placementRows,
  brokerRows,
  hungBrokerRows,
  diskRows,
  loadRows,
  quorumRows,
  migrationRows,
  registryRows,
  tieringRows,
  storeOwnershipRows,
  backupKeyRows,
  mirrorRows,
  certificateRows,
];

/** Throws unless the gateway, the API's documentation, the manual and the table have the same codes. */
export async function checkTableIsComplete() {
  const { FINDING_CODES }: { FINDING_CODES: readonly string[] } = await loadSource(
    'libs/server/gateway-server/src/health/finding.ts',
  );
  const codesIn = (path: string, section: RegExp) =>
    capture(section, readFileSync(join(root, path), 'utf8')).match(/(?<=`)[A-Z_]+(?=`)/g);
  const inProto = codesIn('proto/milena/admin/v1/cluster.proto', /message HealthFinding \{(.*?)string code/s);
  deepStrictEqual(inProto, FINDING_CODES, 'HealthFinding.code does not list the codes of the gateway');
  const inManual = codesIn('docs/operate/cluster-health.md', /## Findings\n\n(.*?)\n\n/s);
  deepStrictEqual(inManual, FINDING_CODES, 'the manual does not list the codes of the gateway');
  const inTable = new Set(ROW_GROUPS.flatMap(({ rows }) => rows.map(({ code }) => code)));
  deepStrictEqual(inTable, new Set(FINDING_CODES));
}
