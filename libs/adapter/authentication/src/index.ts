export { AllowedHosts } from './allowed-hosts';
export { SCRAM_SHAPE } from './decoy-credentials';
export { Logins } from './logins';
export { Passwords } from './passwords';
