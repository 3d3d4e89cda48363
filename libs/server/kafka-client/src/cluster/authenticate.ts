import { failure, success, type Result } from '@milena/model';
import type { Random } from '@milena/platform';
import { scramClient } from '@milena/security';

type ScramMechanism = 'SCRAM-SHA-256' | 'SCRAM-SHA-512';

/** The SASL mechanism and credentials of a client. */
export interface SaslCredentials {
  readonly mechanism: 'PLAIN' | ScramMechanism;
  readonly username: string;
  readonly password: string;
  /** The hash functions of a SCRAM mechanism: `scramHashes` of `platform-node`. */
  readonly scramHashes: (mechanism: ScramMechanism) => Parameters<typeof scramClient>[0] & {
    salted(password: string, salt: Buffer, iterations: number): Buffer;
  };
}

const NONCE_BYTES = 18;

/** Runs the client side of a SASL exchange. `send` sends one SASL message and resolves to the server's reply. */
export async function authenticate(
  { mechanism, username: user, password, scramHashes }: SaslCredentials,
  random: Random,
  send: (message: string) => Promise<Result<string>>,
): Promise<Result<unknown>> {
  if (mechanism === 'PLAIN') return send(`\0${user}\0${password}`);
  const hashes = scramHashes(mechanism);
  const nonce = Buffer.from(random.bytes(NONCE_BYTES)).toString('hex');
  const exchange = scramClient(hashes, { user, nonce }, (salt, rounds) => hashes.salted(password, salt, rounds));
  let step = exchange.next();
  while (step.done !== true) {
    const reply = await send(step.value);
    if (!reply.ok) return reply;
    step = exchange.next(reply.value);
  }
  if (step.value) return success(undefined);
  return failure('SASL_AUTHENTICATION_FAILED', "the broker's SCRAM signature, nonce or iteration count is invalid");
}
