// SASL authentication without native packages, for milena-kafka.
export { Logins } from '../logins';
export { Passwords } from '../passwords';
