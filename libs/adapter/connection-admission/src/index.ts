export {
  admissionLimits,
  DEFAULT_ADMISSION_LIMITS,
  dynamicAdmissionLimits,
  type AdmissionLimits,
} from './admission-limits';
export { admitHttp } from './admit-http';
export { ConnectionAdmission, type AdmittedConnection } from './connection-admission';
export { listenOn } from './listen-on';
export type { SharedPort } from './shared-port';
