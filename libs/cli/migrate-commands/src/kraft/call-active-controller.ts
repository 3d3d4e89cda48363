import { CommandFailure, printable } from '@milena/cli-runtime';
import { controllerConnection, type ControllerOptions } from '@milena/cli-runtime/controller';
import { describeQuorumRpc, type Rpc } from '@milena/cluster-protocol';
import { callController, createActiveControllerChannel, createQuorumLeaderChannel } from '@milena/controller-client';
import { failure, type Failure, type Result } from '@milena/model';

/** How long a command looks for the quorum leader. An election takes a few seconds. */
const FIND_LEADER_MS_MAX = 10_000;

/**
 * Calls the active controller, and repeats the call through a failover until `timeoutMs` has passed. The options need
 * to name only one running controller. Fails with LEADER_NOT_AVAILABLE, NOT_CONTROLLER or REQUEST_TIMED_OUT if no
 * active controller responds.
 */
export async function callActiveController<Request, Response>(
  options: ControllerOptions,
  rpc: Rpc<Request, Result<Response>>,
  request: Request,
  timeoutMs: number,
): Promise<Result<Response>> {
  const connection = await controllerConnection(options);
  const deadlineMs = performance.now() + timeoutMs;
  const quorum = createQuorumLeaderChannel(connection);
  const call = { kind: 'read', timeoutMs: Math.min(timeoutMs, FIND_LEADER_MS_MAX) } as const;
  const described = await quorum.send(describeQuorumRpc, { type: 'describeQuorum' }, call);
  quorum.close();
  if (!described.ok) return described;
  const { error, leaderId, epoch, leaderEndpoint, voters } = described.value;
  if (error !== 'NONE') return failure(error, 'failed to describe the quorum');
  const channel = createActiveControllerChannel({
    ...connection,
    metadataLog: {
      leader: () => ({ leaderId, epoch, ...(leaderEndpoint && { endpoint: leaderEndpoint }) }),
      highWatermark: () => undefined,
    },
    bootstrap: [...connection.bootstrap, ...voters.flatMap(({ endpoint }) => endpoint ?? [])],
  });
  const response = await callController(channel, rpc, request, deadlineMs - performance.now());
  channel.close();
  return response.ok ? response.value : response;
}

/** Converts the error of a call to a CommandFailure, with exit code 124 for a timeout. */
export function controllerFailure({ code, message }: Failure): CommandFailure {
  return new CommandFailure(code === 'REQUEST_TIMED_OUT' ? 124 : 1, `${code}: ${printable(message)}`);
}
