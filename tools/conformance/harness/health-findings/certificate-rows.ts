// The findings about certificates that expire, on a secured cluster.
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ProcessRole } from '@milena/model';
import { capture } from '../process.ts';
import { startSecuredCluster } from '../secured/secured-cluster.ts';
import { clusterOf, idsIn, type OperatedCluster } from './operated-cluster.ts';
import type { Row, RowGroup } from './run-rows.ts';

const HOST = '127.0.0.1';
const NODE_IDS = [1, 101, 201, 301];
const CERTIFICATE = /(-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----\n?)/;

const securityPath = ({ cluster }: OperatedCluster, ...names: string[]) => join(cluster.data, 'security', ...names);
const certificateIn = (path: string) => capture(CERTIFICATE, readFileSync(path, 'utf8'));

/** Makes all nodes trust their CA and the certificates `others`. They share one truststore file. */
function trust(cluster: OperatedCluster, ...others: string[]) {
  const truststore = securityPath(cluster, 'ca.crt');
  writeFileSync(`${truststore}.new`, [certificateIn(truststore), ...others].join('\n'));
  renameSync(`${truststore}.new`, truststore);
}

const keystoreRow = (role: ProcessRole, id: number): Row => ({
  code: 'CERTIFICATE_EXPIRING',
  variant: role,
  produce: (cluster) =>
    cluster.milena([
      'certificate',
      securityPath(cluster),
      `${role}-${id}`,
      `--host=${HOST}`,
      `--role=${role}`,
      '--days=5',
      '--force',
    ]),
  // The nodes of `milena dev` read their keystores in the CA's directory, so the command also replaces the file.
  remedy: (cluster, finding) =>
    cluster.follow(finding, /^certificate/, {
      values: { CA_DIRECTORY: securityPath(cluster), NAME: `${role}-${idsIn(finding)}`, HOST },
    }),
});

export const certificateRows: RowGroup = {
  start: (_startCluster, atEnd) => clusterOf({ shims: 1 })(startSecuredCluster, atEnd),
  rows: [
    keystoreRow('broker', 1),
    keystoreRow('controller', 101),
    keystoreRow('gateway', 201),
    keystoreRow('zookeeper', 301),
    {
      code: 'CA_EXPIRING',
      async produce(cluster) {
        // Every certificate in a truststore counts as a CA.
        await cluster.milena(['certificate', securityPath(cluster), 'old-ca', '--days=5']);
        trust(cluster, certificateIn(securityPath(cluster, 'old-ca.pem')));
        await cluster.untilFindings(
          'all nodes to reload',
          ([finding]) => `${finding && idsIn(finding)}` === `${NODE_IDS}`,
        );
      },
      async remedy(cluster, finding) {
        await cluster.follow(finding, /^init/, { values: { DIRECTORY: securityPath(cluster, 'new-ca') } });
        trust(cluster, certificateIn(securityPath(cluster, 'new-ca', 'ca.crt')));
      },
    },
  ],
};
