// The most expensive known request of each method of SchemaService.
import type { Cluster } from '../cluster.ts';
import { orderSchema, seedVersions } from '../seed-schemas.ts';
import type { ExpensiveAdminRequest } from './expensive-request.ts';
import { times } from './times.ts';

/** 10,000 subjects that reference the first of the 10,000 versions of one more subject. */
function seed(cluster: Cluster) {
  const references = [{ name: 'Order', subject: 'long', version: 1 }];
  const versions = [
    ...times(10_000, (index) => ({ subject: 'long', version: index + 1 })),
    ...times(10_000, (index) => ({ subject: `subject-${index}`, version: 1, references })),
  ];
  return seedVersions(cluster, versions, 1);
}

/** Returns the requests, which must be sent in order. `admin` creates a request through the gateway. */
export function schemaRequests(admin: ExpensiveAdminRequest, cluster: Cluster) {
  const pageSize = 1_000;
  const long = 'subjects/long';
  const name = 'subjects/large';
  const large = 'schema of 120 KiB';
  const schema = { text: orderSchema(...times(3_000, (index) => ({ name: `field_number${index}`, type: 'long' }))) };
  const seeded = { prepare: (attempt: number) => attempt === 0 && seed(cluster) };
  return [
    admin('SchemaService/GetSubjectConfig', 'the global config', {}, seeded),
    admin('SchemaService/ListSubjects', 'page of 1,000 of 10,000 subjects, sorted', {
      pageSize,
      orderBy: 'version_count desc',
    }),
    admin('SchemaService/ListSubjectVersions', 'page of 1,000 of 10,000 versions', { parent: long, pageSize }),
    admin('SchemaService/ListReferrers', 'page of 1,000 of 10,000 referrers', { parent: long, version: 1, pageSize }),
    admin('SchemaService/RegisterSchema', large, { name, schema }),
    admin('SchemaService/FindSchema', large, { name, schema }),
    admin('SchemaService/CheckCompatibility', large, { name, schema }),
    admin('SchemaService/GetSubjectVersion', large, { name, includeImports: true }),
    admin('SchemaService/GetSchema', large, { schemaId: 20_001, includeImports: true }),
    admin('SchemaService/UpdateSubjectConfig', 'the global mode', { mode: 'SUBJECT_MODE_READWRITE' }),
    admin('SchemaService/DeleteSubject', '10,000 versions, still referenced', { name: long }, { code: 9 }),
  ];
}
