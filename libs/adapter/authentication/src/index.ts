export { AllowedHosts } from './allowed-hosts';
export { SCRAM_SHAPE } from './decoy-credentials';
export { SaslAuthenticator } from './sasl-authenticator';
export { PasswordVerifier } from './password-verifier';
