// The names of Kafka's APIs and errors as types of the npm package milena-kafka, whose types import nothing else of Milena.
import { join } from 'node:path';
import { format, resolveConfig } from 'prettier';
import type * as apis from '../../libs/format/kafka-protocol/src/kafka-apis.ts';
import type * as errorCodes from '../../libs/foundation/model/src/error-code.ts';
import { loadSource, root } from './load-source.ts';

export const packageNamesModule = join(root, 'apps', 'milena-kafka', 'src', 'api', 'protocol-names.ts');

/** The source of that module. */
export async function renderPackageNames() {
  const { KAFKA_APIS } = await loadSource<typeof apis>('libs/format/kafka-protocol/src/kafka-apis.ts');
  const { errorName } = await loadSource<typeof errorCodes>('libs/foundation/model/src/error-code.ts');
  // Error codes are int16; every unknown one has the name of -1.
  const errors = new Set(Array.from({ length: 2 ** 15 }, (_, code) => errorName(code)));
  const union = (names: string[]) =>
    names
      .sort()
      .map((name) => `'${name}'`)
      .join(' | ');
  const source = `// Written by \`npm run generate\`.

/** The name of an API in Kafka's protocol. */
export type ApiName = ${union(KAFKA_APIS.map(({ name }) => name))};

/** The name of an error in Kafka's protocol. */
export type ErrorName = ${union([...errors])};
`;
  return format(source, { ...(await resolveConfig(packageNamesModule)), parser: 'typescript' });
}
