import { addVoterRpc, removeVoterRpc } from '@milena/cluster-protocol';
import { endpointText, isUuid } from '@milena/model';
import { ownMetaProperties, UnusableLogDirectory } from '@milena/raft-driver';
import { CommandFailure } from '../../command-failure';
import { printObject } from '../../output/printer';
import { loadNodeConfig } from '../load-node-config';
import { callQuorumLeader, type QuorumOptions } from './quorum-client';
import { storagePlatform } from '../storage/storage-platform';

/** Added to the request's timeout to allow for the network round trip. */
const GRACE_MS = 2_000;

/** Options of `quorum add-controller`. */
export interface AddControllerOptions extends QuorumOptions {
  /**
   * Path of the new controller's `server.properties`, which gives its node id, listener and formatted metadata
   * directory.
   */
  readonly config?: string;
  readonly timeout: number;
}

/**
 * `milena quorum add-controller`: promotes a running observer controller to a voter. Must run on that controller's
 * host.
 */
export async function addController(options: AddControllerOptions, environment: NodeJS.ProcessEnv): Promise<void> {
  const { config } = loadNodeConfig(options.config, environment);
  const endpoint = config.listeners.controller?.advertised;
  if (endpoint === undefined) throw new CommandFailure(2, `node ${config.nodeId} is not a controller`);
  const { clusterId, directoryId } = ownProperties(config);
  const request = {
    type: 'addVoter',
    clusterId,
    voter: { id: config.nodeId, directoryId },
    endpoint,
    timeoutMs: options.timeout,
    ackWhenCommitted: true,
  } as const;
  const call = { kind: 'change', timeoutMs: options.timeout + GRACE_MS, alreadyMade: 'DUPLICATE_VOTER' } as const;
  await callQuorumLeader(options, (quorum) => quorum.send(addVoterRpc, request, call));
  await printObject(options.output, { added: config.nodeId, directoryId, endpoint: endpointText(endpoint) });
}

/** Options of `quorum remove-controller`. */
export interface RemoveControllerOptions extends QuorumOptions {
  readonly controllerId: number;
  readonly controllerDirectoryId: string;
  readonly timeout: number;
}

/** `milena quorum remove-controller`: removes a voter from the quorum, whether or not it is running. */
export async function removeController(options: RemoveControllerOptions): Promise<void> {
  const { controllerId: id, controllerDirectoryId: directoryId, timeout } = options;
  if (!isUuid(directoryId)) {
    throw new CommandFailure(
      2,
      `--controller-directory-id ${directoryId}: must be a directory id as shown by milena quorum describe`,
    );
  }
  const request = { type: 'removeVoter', voter: { id, directoryId } } as const;
  const call = { kind: 'change', timeoutMs: timeout + GRACE_MS, alreadyMade: 'VOTER_NOT_FOUND' } as const;
  await callQuorumLeader(options, (quorum) => quorum.send(removeVoterRpc, request, call));
  await printObject(options.output, { removed: id, directoryId });
}

function ownProperties(config: {
  readonly metadataDir: string;
  readonly nodeId: number;
  readonly file: string | undefined;
}) {
  try {
    return ownMetaProperties(storagePlatform().disk, config.metadataDir, {
      nodeId: config.nodeId,
      configFile: config.file,
    });
  } catch (cause) {
    if (!(cause instanceof UnusableLogDirectory)) throw cause;
    throw new CommandFailure(1, cause.message, { cause });
  }
}
