export { verifyAuditLog } from './audit-log';
export { NodeSecurity } from './node-security';
export { SCRAM_SHAPE } from './passwords';
