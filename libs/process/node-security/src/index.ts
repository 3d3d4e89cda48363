export { AllowedHosts } from './allowed-hosts';
export { verifyAuditLog } from './audit-log';
export { SCRAM_SHAPE } from './decoy-credentials';
export { NodeSecurity } from './node-security';
