export { ClusterFixture, testUuid, TOPIC, valuesOf, type ClusterFixtureOptions } from './cluster-fixture';
export type { FixtureServer, FixtureServerOptions } from './fixture-broker';
export { sourceBatch } from './mirrored-topic';
export { ReplicaServer } from './replica-server';
export { endTransaction, replicaOn, writeInTransaction } from './transactional-writes';
