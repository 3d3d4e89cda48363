export { NodeSecurity } from './node-security';
