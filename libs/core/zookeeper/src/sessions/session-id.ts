/**
 * First byte of a session id, by kind: client sessions in the log, synthetic broker sessions, local read-only sessions.
 */
const FIRST_BYTE = { client: 1n, broker: 2n, reader: 3n } as const;
const REST_BITS = 56n;

/** Converts a session's id in the metadata log into the id that clients see. */
export function clientSessionId(sessionId: number): bigint {
  return (FIRST_BYTE.client << REST_BITS) | BigInt(sessionId);
}

/** Converts a client-visible session id into its id in the metadata log. Undefined for other kinds of session. */
export function loggedSessionId(id: bigint): number | undefined {
  return id >> REST_BITS === FIRST_BYTE.client ? Number(BigInt.asUintN(Number(REST_BITS), id)) : undefined;
}

/** Builds the id of a local read-only session from 7 random bytes. It is unique across shims only probabilistically. */
export function readerSessionId(randomBytes: Uint8Array): bigint {
  let rest = 0n;
  for (const byte of randomBytes.subarray(0, 7)) rest = (rest << 8n) | BigInt(byte);
  return (FIRST_BYTE.reader << REST_BITS) | rest;
}

/** Id of the synthetic session that owns /brokers/ids/N for a broker epoch. It is identical on every shim. */
export function brokerSessionId(brokerEpoch: number): bigint {
  return (FIRST_BYTE.broker << REST_BITS) | BigInt(brokerEpoch);
}

/** Formats a session id in hexadecimal, as ZooKeeper's tools do. */
export function sessionIdText(sessionId: bigint): string {
  return `0x${BigInt.asUintN(64, sessionId).toString(16)}`;
}
