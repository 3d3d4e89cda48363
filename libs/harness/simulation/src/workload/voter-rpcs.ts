import { addVoterRpc, removeVoterRpc, updateFeaturesRpc, type Rpc } from '@milena/cluster-protocol';
import {
  createQuorumLeaderChannel,
  type ActiveControllerChannel,
  type QuorumLeaderChannel,
} from '@milena/controller-client';
import type { ErrorName } from '@milena/model';
import type { RaftResponseBase } from '@milena/raft';
import type { FirstVoter } from '@milena/raft-driver';
import type { ControllerNode } from '../nodes/controller-node';
import type { SimulatedQuorum } from '../nodes/simulated-quorum';
import type { World } from '../world';
import { callController } from './call-controller';

const CALL_TIMEOUT_MS = 2_000;

/** Options of `VoterRpcs`. */
export interface VoterRpcsOptions {
  readonly world: World;
  readonly quorum: SimulatedQuorum;
  readonly controllers: ActiveControllerChannel;
}

/** Sends the RPCs that change the voter set, from the `outside` host. */
export class VoterRpcs {
  readonly #channel: QuorumLeaderChannel;

  constructor(private readonly options: VoterRpcsOptions) {
    const { world, quorum } = options;
    const { clock, timers } = world.time;
    this.#channel = createQuorumLeaderChannel({
      platform: { clock, timers, random: world.random.fork('operator channel') },
      connector: world.outside,
      bootstrap: quorum.nodes.map(({ endpoint }) => endpoint),
    });
  }

  /** Sends AddVoter for a controller with its current directory id. The response comes once the change is committed. */
  add({ nodeId: id, directoryId, endpoint }: ControllerNode): Promise<ErrorName> {
    return this.#call(addVoterRpc, {
      type: 'addVoter',
      clusterId: this.options.quorum.clusterId,
      voter: { id, directoryId },
      endpoint,
      timeoutMs: CALL_TIMEOUT_MS,
      ackWhenCommitted: true,
    });
  }

  /** Sends RemoveVoter. */
  remove({ voterId: id, directoryId }: Pick<FirstVoter, 'voterId' | 'directoryId'>): Promise<ErrorName> {
    const { clusterId } = this.options.quorum;
    return this.#call(removeVoterRpc, { type: 'removeVoter', clusterId, voter: { id, directoryId } });
  }

  /**
   * Upgrades `kraft.version` to 1, which writes the static voters to the log. Resolves to whether that was
   * acknowledged.
   */
  async raiseKraftVersion(): Promise<boolean> {
    const outcome = await callController(this.options.controllers, updateFeaturesRpc, {
      principal: 'User:simulation',
      updates: [{ name: 'kraft.version', level: 1, upgradeType: 'UPGRADE' }],
      validateOnly: false,
      timeoutMs: CALL_TIMEOUT_MS,
    });
    return outcome.hasResponse && outcome.response.result.ok;
  }

  async #call<Request, Response extends RaftResponseBase>(
    rpc: Rpc<Request, Response>,
    request: Request,
  ): Promise<ErrorName> {
    const outcome = await this.#channel.send(rpc, request, { kind: 'change', timeoutMs: CALL_TIMEOUT_MS });
    return outcome.ok ? outcome.value.error : outcome.error.code;
  }
}
