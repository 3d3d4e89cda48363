import { randomUUID } from 'node:crypto';
import { scramHashes } from '@milena/platform-node';
import { scramClient } from '@milena/security';
import { CommandFailure } from '../command-failure';
import type { ClientSecurity } from './client-security';

/** Runs the client side of SASL authentication. `send` sends one SASL message and resolves to the server's response. */
export async function authenticateWithSasl(
  { mechanism, username: user, password }: NonNullable<ClientSecurity['sasl']>,
  send: (message: string) => Promise<string>,
): Promise<void> {
  if (mechanism === 'PLAIN') return void (await send(`\0${user}\0${password}`));
  const hashes = scramHashes(mechanism);
  const exchange = scramClient(hashes, { user, nonce: randomUUID() }, (salt, iterations) =>
    hashes.salted(password, salt, iterations),
  );
  let step = exchange.next();
  while (step.done !== true) step = exchange.next(await send(step.value));
  if (!step.value) throw new CommandFailure(1, "SCRAM authentication failed: the broker's server signature is invalid");
}
