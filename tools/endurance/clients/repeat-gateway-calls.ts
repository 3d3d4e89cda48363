// The loop of a client whose progress is a round of calls to the admin gateway.
import { setTimeout as delay } from 'node:timers/promises';
import { messageOf } from '../../conformance/harness/message-of.ts';
import type { History } from '../history.ts';

const PAUSE_MS = 2_000;

/** Returns the flow of history.ts in which the rounds of a client are progress. */
export const gatewayFlow = (client: string) => `${client} calls the gateway`;

/** Runs one round after another until the returned function is called. A round that throws counts as an error. */
export function repeatGatewayCalls(history: History, client: string, runRound: (round: number) => Promise<void>) {
  let isStopped = false;
  const repeat = async () => {
    for (let round = 0; !isStopped; round += 1) {
      const sentAt = Date.now();
      try {
        await runRound(round);
        history.add({ type: 'call', client, at: Date.now(), sentAt });
      } catch (error) {
        history.report('error', client, messageOf(error));
      }
      await delay(PAUSE_MS);
    }
  };
  void repeat();
  return () => {
    isStopped = true;
  };
}
