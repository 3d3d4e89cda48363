// The findings about the schema registry and its topic.
import { expect } from '../process.ts';
import { appendToSchemasTopic } from '../seed-schemas.ts';
import { clusterOf } from './operated-cluster.ts';
import type { RowGroup } from './run-rows.ts';

const REGISTRY = 401;

export const registryRows: RowGroup = {
  // With one node of each kind, `milena dev` would run them all in one process.
  start: clusterOf({ registries: 2 }),
  rows: [
    {
      code: 'REGISTRY_UNAVAILABLE',
      produce: (operated) => operated.restart(REGISTRY, { 'schema.registry.advertised.host': 'wrong.invalid' }),
      async remedy(operated, { problem }) {
        expect(problem.includes('wrong.invalid'), `the problem does not name the address: ${problem}`);
        await operated.restart(REGISTRY, { 'schema.registry.advertised.host': '127.0.0.1' });
      },
    },
    {
      code: 'NO_SCHEMA_REGISTRY',
      async produce(operated) {
        await operated.createTopic('validated', [[1]], { 'confluent.value.schema.validation': 'true' });
        for (const id of operated.cluster.ids('registry')) await operated.stop(id);
      },
      remedy: (operated, finding) => operated.follow(finding, /^config set/),
      restore: (operated) => operated.start(...operated.cluster.ids('registry')),
    },
    {
      code: 'SCHEMAS_TOPIC_UNSAFE',
      produce: (operated) =>
        operated.milena([
          'config',
          'set',
          'topic',
          '_schemas',
          'schema.registry.topic.protected=false',
          'cleanup.policy=delete',
        ]),
      remedy: (operated, finding) => operated.follow(finding, /^config set/),
    },
    {
      code: 'SCHEMA_RECORDS_SKIPPED',
      produce: ({ cluster }) => appendToSchemasTopic(cluster, [['order-1', 'meant for another topic']]),
      remedy: ({ cluster }) => appendToSchemasTopic(cluster, [['order-1', '']]),
    },
  ],
};
