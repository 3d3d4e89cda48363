// Writes through the gateway to a topic whose leaders validate schema ids: an id that was just registered, and a wrong one.
import { Agent } from 'node:https';
import { messageOf } from '../../conformance/harness/message-of.ts';
import { expect } from '../../conformance/harness/process.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { History } from '../history.ts';
import { gatewayFlow, repeatGatewayCalls } from './repeat-gateway-calls.ts';
import { VALIDATED_TOPIC } from './workload.ts';

const NAME = 'validated producer';
const UNREGISTERED_ID = 2 ** 31 - 1;

/** The flow of history.ts in which these writes are progress. */
export const VALIDATED_FLOW = gatewayFlow(NAME);

/** Writes until the returned function is called. */
export function produceValidated(cluster: Cluster, history: History) {
  const agent = new Agent({ keepAlive: true });
  const registries = cluster.withRole('registry');

  async function register(round: number) {
    const { address } = registries[round % registries.length]!.host;
    const fields = [{ name: `field${round}`, type: 'int', default: 0 }];
    const json = { schema: JSON.stringify({ type: 'record', name: 'Validated', fields }) };
    const url = `https://${address}:8081/subjects/${VALIDATED_TOPIC}-value/versions`;
    const { status, text } = await cluster.operator.request(url, { agent, json });
    expect(status === 200, `a registration returned ${status}: ${text}`);
    const { id }: { id: number } = JSON.parse(text);
    return id;
  }

  /** Returns whether the leader accepted the id. Throws if it gave no verdict. */
  async function isAccepted(id: number) {
    const value = Buffer.alloc(6);
    value.writeInt32BE(id, 1);
    const request = { parent: `topics/${VALIDATED_TOPIC}`, records: [{ valueBytes: value.toString('base64') }] };
    try {
      await cluster.callGateway('RecordService/ProduceRecords', agent, request);
      return true;
    } catch (error) {
      if (messageOf(error).includes('INVALID_RECORD')) return false;
      throw error;
    }
  }

  return repeatGatewayCalls(history, NAME, async (round) => {
    const id = await register(round);
    if (!(await isAccepted(id))) history.report('violation', NAME, `the registered id ${id} was rejected`);
    if (await isAccepted(UNREGISTERED_ID)) history.report('violation', NAME, 'an unregistered id was accepted');
  });
}
