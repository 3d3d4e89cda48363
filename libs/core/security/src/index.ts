export { Access, type Operation } from './access';
export { AclIndex } from './acl-index';
export { parseAccessCheck, parseAclInput, type AclInput } from './acl-input';
export { AUDITED_CHARACTERS_MAX, withoutSecrets, type AdmitChange, type Audit, type AuditEvent } from './audit';
export { Authorizer } from './authorizer';
export { checkNewAcl } from './check-new-acl';
export { CurrentRules } from './current-rules';
export { ANONYMOUS, decideAccess, hostOf, superUsersIn } from './decide-access';
export { grantedPatterns } from './granted-patterns';
export { DEFAULT_SCRAM_MECHANISM, passwordChange } from './password-change';
export { principalMapper } from './principal-mapper';
export { QuotaBuckets, createQuotaBuckets } from './quotas/quota-buckets';
export { clientLimit, type ClientQuotaKey } from './quotas/client-limit';
export { REGISTRY_PRINCIPAL } from './registry-access';
export { digestServer } from './sasl/digest-md5';
export { parseBearer, parsePlain } from './sasl/first-messages';
export {
  AUTHORIZATION_ID_MISMATCH,
  WRONG_PASSWORD,
  type SaslSuccess,
  type SaslStep,
  type SaslFailure,
} from './sasl/sasl-step';
export { scramClient, scramServer } from './sasl/scram';
export { serverRole } from './server-role';
export { mayCall, roleUri, SERVICE_CALLERS, SERVICE_ROLES, type ServiceRole } from './service-callers';
export { userNameProblem } from './user-name-problem';
