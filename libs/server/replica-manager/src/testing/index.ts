export { ClusterFixture, testUuid, TOPIC, valuesOf, type ClusterFixtureOptions } from './cluster-fixture';
export type { FixtureServer, FixtureServerOptions } from './fixture-broker';
export { ReplicaServer } from './replica-server';
export { endTransaction, replicaOn, writeInTransaction } from './transactional-writes';
