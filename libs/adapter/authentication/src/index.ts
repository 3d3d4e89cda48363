export { AllowedHosts } from './allowed-hosts';
export { SCRAM_SHAPE } from './decoy-credentials';
export { newScramCredential } from './new-scram-credential';
export { SaslAuthenticator } from './sasl-authenticator';
export { PasswordVerifier } from './password-verifier';
