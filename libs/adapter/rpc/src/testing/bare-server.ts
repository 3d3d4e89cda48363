/** Options for a gRPC server in a spec: plaintext, open to every caller, and without health service or telemetry. */
export const BARE_SERVER = {
  handshake: undefined,
  admits: undefined,
  admitsConnection: undefined,
  identify: undefined,
  checkHeaders: undefined,
  health: undefined,
  logger: undefined,
  tracer: undefined,
  meter: undefined,
};
