import { setTimeout as delay } from 'node:timers/promises';
import { CommandFailure } from '@milena/cli-runtime';
import { withGateway, type GatewayClient } from '@milena/cli-runtime/gateway';
import { gatewaysInFile } from '@milena/cli-runtime/kafka';
import { CONTROLLER_START_MS, unknownController, type QuorumAdmin } from '@milena/controller-client';
import { parseEndpoint, success, type Endpoint, type Result } from '@milena/model';
import { QuorumService } from '@milena/proto/admin/quorum';
import type { QuorumOptions } from './quorum-client';

const POLL_MS = 500;

/** Options of a command that adds a voter. */
export type NewVoterOptions = QuorumOptions & {
  /** `host:port` of the new controller's listener. */
  readonly endpoint?: string;
  /** In milliseconds. */
  readonly timeout: number;
};

/**
 * Finds the listener of a new controller; undefined if `admin` reports it. A broker does not, so the address is then
 * that of the old voter with the node id, or comes from the profile's gateway. A wrong address is safe, because the
 * leader verifies who responds there before it adds a voter.
 */
export async function newVoterEndpoint(
  nodeId: number,
  options: NewVoterOptions,
  admin: QuorumAdmin,
): Promise<Result<Endpoint | undefined>> {
  if (options.endpoint !== undefined) {
    const given = parseEndpoint(options.endpoint);
    if (given === undefined) throw new CommandFailure(2, `--endpoint ${options.endpoint}: must be host:port`);
    return success(given);
  }
  if ('bootstrapController' in options) return success(undefined);
  const described = await admin.describe();
  if (!described.ok) return described;
  const known = described.value.voters.find(({ replica }) => replica.id === nodeId)?.endpoint;
  if (known !== undefined) return success(known);
  const adminServer = gatewaysInFile(options.commandConfig);
  if (adminServer !== undefined)
    return withGateway({ ...options, adminServer }, (gateway) => observerEndpoint(gateway, nodeId, options.timeout));
  const remedy = 'pass --endpoint HOST:PORT, or connect to the controllers with --bootstrap-controller';
  throw new CommandFailure(2, `a broker does not report the listener of controller ${nodeId}; ${remedy}`);
}

/** Waits until a controller with the node id fetches the metadata log, and returns its listener. Fails if it has none. */
async function observerEndpoint(gateway: GatewayClient, nodeId: number, timeoutMs: number): Promise<Result<Endpoint>> {
  const deadlineMs = performance.now() + Math.min(timeoutMs, CONTROLLER_START_MS);
  let sinceSeconds: bigint | undefined;
  do {
    const { leaderId, voters = [], observers = [] } = (await gateway.client(QuorumService).getQuorum({})).quorum ?? {};
    // Stopped observers remain listed, so only a later fetch counts. The leader's last fetch is its current time.
    sinceSeconds ??= voters.find((voter) => voter.nodeId === leaderId)?.lastFetchTime?.seconds;
    // With auto-join, the controller may have become a voter meanwhile.
    const running = [...observers, ...voters].filter(
      (replica) =>
        replica.nodeId === nodeId &&
        sinceSeconds !== undefined &&
        (replica.lastFetchTime?.seconds ?? 0n) > sinceSeconds,
    );
    const endpoint = running.map((replica) => parseEndpoint(replica.endpoint)).find((each) => each !== undefined);
    if (endpoint !== undefined) return success(endpoint);
    if (running.length > 0) {
      const voterIds = voters.map((voter) => voter.nodeId).join(', ');
      throw new CommandFailure(1, `node ${nodeId} is running, but is not a controller; the voters are ${voterIds}`);
    }
    await delay(POLL_MS);
  } while (performance.now() < deadlineMs);
  return unknownController(nodeId);
}
