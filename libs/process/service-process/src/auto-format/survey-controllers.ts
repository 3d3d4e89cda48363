import { MalformedInput } from '@milena/bytes';
import { confirmUnformattedRpc, describeQuorumRpc } from '@milena/cluster-protocol';
import type { ChannelCache } from '@milena/controller-client';
import { endpointText, isClusterId, type Endpoint } from '@milena/model';
import type { ControllerState, Survey } from './decide-format';

export interface SurveyOptions {
  readonly channels: ChannelCache;
  readonly bootstrap: readonly Endpoint[];
  /** The id of this node if it is a broker. The controllers that report no cluster learn that it is unformatted. */
  readonly brokerId: number | undefined;
  /** Timeout of each request, in milliseconds. */
  readonly timeoutMs: number;
}

interface Report {
  readonly state: ControllerState;
  readonly leaderEndpoint?: Endpoint | undefined;
}

/**
 * Requests the state of all bootstrap servers in parallel, and then that of the leader if it is not one of them. A
 * server that fails to respond has the state `unknown`.
 */
export async function surveyControllers(options: SurveyOptions): Promise<Survey> {
  const reports = await Promise.all(
    options.bootstrap.map(async (endpoint) => ({ endpoint, ...(await requestState(endpoint, options)) })),
  );
  const survey = new Map(reports.map(({ endpoint, state }) => [endpointText(endpoint), state]));
  const leader = reports.find(({ leaderEndpoint }) => leaderEndpoint !== undefined)?.leaderEndpoint;
  if (leader !== undefined && !survey.has(endpointText(leader))) {
    survey.set(endpointText(leader), (await requestState(leader, options)).state);
  }
  return survey;
}

async function requestState(endpoint: Endpoint, options: SurveyOptions): Promise<Report> {
  const { channels, brokerId, timeoutMs } = options;
  const send = (method: string, request: Uint8Array) => channels.unary(endpoint, method, request, { timeoutMs });
  try {
    const quorum = await send(describeQuorumRpc.method, describeQuorumRpc.encodeRequest({ type: 'describeQuorum' }));
    if (quorum.ok) return quorumReport(quorum.value);
    if (quorum.error.reason !== 'status') return unknown(quorum.error.message);
    const confirmation = await send(confirmUnformattedRpc.method, confirmUnformattedRpc.encodeRequest({ brokerId }));
    if (!confirmation.ok) return unknown(quorum.error.message);
    return { state: { kind: 'unformatted', ...confirmUnformattedRpc.decodeResponse(confirmation.value) } };
  } catch (error) {
    if (error instanceof MalformedInput) return unknown(`malformed response: ${error.message}`);
    throw error;
  }
}

function quorumReport(bytes: Uint8Array): Report {
  const { clusterId, error, voters, leaderEndpoint } = describeQuorumRpc.decodeResponse(bytes);
  if (!isClusterId(clusterId)) return unknown('the response has no valid cluster id');
  if (error !== 'NONE') return { state: { kind: 'formatted', clusterId }, leaderEndpoint };
  const isDynamic = voters.every(({ replica }) => replica.directoryId !== undefined);
  return { state: { kind: 'formatted', clusterId, leading: { voterCount: voters.length, isDynamic } } };
}

function unknown(reason: string): Report {
  return { state: { kind: 'unknown', reason } };
}
