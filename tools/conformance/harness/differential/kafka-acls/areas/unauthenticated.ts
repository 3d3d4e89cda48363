// The responses to a client that has not authenticated.
import type { GuardedBroker } from '../users.ts';

type Request = [api: string, version: number, body?: object];

const handshake = (Mechanism: string): Request => ['SASLHandshake', 1, { Mechanism }];
const say = (text: string): Request => ['SASLAuthenticate', 2, { SASLAuthBytes: btoa(text) }];
const scram = handshake('SCRAM-SHA-256');
const metadata: Request = ['Metadata', 12, { Topics: [] }];

const conversations: Record<string, Request[]> = {
  'versions, then metadata': [['ApiVersions', 0], metadata],
  'a mechanism that is not offered': [handshake('PLAIN'), metadata],
  'no handshake': [say('n,,n=x,r=y')],
  'two handshakes': [scram, scram],
  'metadata in the middle': [scram, metadata],
  noise: [scram, say('noise'), metadata],
  silence: [scram, say('')],
  'an unknown user': [scram, say('n,,n=x,r=y')],
};

export async function sendRequests(broker: GuardedBroker) {
  for (const [name, requests] of Object.entries(conversations)) {
    const client = broker.saslClient();
    const outcomes = [];
    for (const request of requests) {
      const { failure, ErrorCode } = await client.request(...request);
      outcomes.push(failure === undefined ? (ErrorCode ?? 'responded') : 'closed');
    }
    client.close();
    broker.record(name, outcomes.join(' '));
  }
}
