export { AuditLog, verifyAuditLog } from './audit-log';
