import { CommandFailure, printObject } from '@milena/cli-runtime';
import { endpointText, isUuid } from '@milena/model';
import { ownMetaProperties, UnusableLogDirectory } from '@milena/raft-driver';
import { loadNodeConfig } from '../load-node-config';
import { quorumClient, type QuorumOptions } from './quorum-client';
import { storagePlatform } from '../storage/storage-platform';

export type AddControllerOptions = QuorumOptions & {
  /**
   * Path of the new controller's `server.properties`, which gives its node id, listener and formatted metadata
   * directory.
   */
  readonly config?: string;
  readonly timeout: number;
};

/**
 * `milena quorum add-controller`: promotes a running observer controller to a voter. Must run on that controller's
 * host.
 */
export async function addController(options: AddControllerOptions, environment: NodeJS.ProcessEnv): Promise<void> {
  const { config } = loadNodeConfig(options.config, environment);
  const endpoint = config.listeners.controller?.advertised;
  if (endpoint === undefined) throw new CommandFailure(2, `node ${config.nodeId} is not a controller`);
  const { clusterId, directoryId } = ownProperties(config);
  const [listenerName = 'CONTROLLER'] = config.server.list('controller.listener.names');
  const voter = { id: config.nodeId, directoryId };
  await quorumClient(options).addVoter({ clusterId, voter, listenerName, endpoint, timeoutMs: options.timeout });
  await printObject(options.output, { added: config.nodeId, directoryId, endpoint: endpointText(endpoint) });
}

export type RemoveControllerOptions = QuorumOptions & {
  readonly controllerId: number;
  readonly controllerDirectoryId: string;
  readonly timeout: number;
};

/** `milena quorum remove-controller`: removes a voter from the quorum, whether or not it is running. */
export async function removeController(options: RemoveControllerOptions): Promise<void> {
  const { controllerId: id, controllerDirectoryId: directoryId, timeout } = options;
  if (!isUuid(directoryId)) {
    throw new CommandFailure(
      2,
      `--controller-directory-id ${directoryId}: must be a directory id as shown by milena quorum describe`,
    );
  }
  await quorumClient(options).removeVoter({ id, directoryId }, timeout);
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
