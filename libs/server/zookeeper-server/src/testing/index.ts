export { ShimTestCluster } from './shim-test-cluster';
export { ShimFixture } from './shim-fixture';
