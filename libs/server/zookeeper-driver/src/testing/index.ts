export { ShimConnector } from './shim-connector';
