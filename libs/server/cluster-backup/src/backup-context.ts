import {
  serverConfigLayers,
  type BrokerConfig,
  type BrokerPeers,
  type ControllerCaller,
} from '@milena/broker-lifecycle';
import { layeredServerConfig, type ServerConfig } from '@milena/config-schema';
import type { GroupCoordinators } from '@milena/group-coordinator';
import type { MetadataImage } from '@milena/metadata';
import type { Result } from '@milena/model';
import type { Cipher, ObjectStore } from '@milena/platform';
import type { RemoteLogManager } from '@milena/remote-log-manager';
import type { BrokerReplicas } from '@milena/replica-manager';

/** The parts of a broker that a backup and a restore use. */
export interface BackupContext extends ControllerCaller {
  readonly config: BrokerConfig;
  readonly image: () => MetadataImage;
  /** The store at `remote.log.storage.url`. Like `source`, it repeats the requests that fail. */
  readonly store: ObjectStore;
  /** The store at `remote.log.restore.url`, if that is set. */
  readonly source: ObjectStore | undefined;
  /** The cipher of `remote.log.backup.encryption.key`, if that is set. */
  readonly cipher: Cipher | undefined;
  /** The cipher of `remote.log.backup.encryption.old.key`, if that is set. It only reads. */
  readonly oldCipher?: Cipher | undefined;
  readonly ownership: {
    readonly state: string;
    /** Checks `store`, and resolves to whether this cluster may write there. `StoreOwnership` describes the methods. */
    checkAfterWait(): Promise<boolean>;
    checkOwnerStopped(): Promise<Result<void>>;
    takeOverOwner(): Promise<Result<void>>;
    takeOverHistory(generation: number): Promise<Result<void>>;
    /** Why the last check did not allow writing. */
    readonly lastError: { readonly message: string } | undefined;
  };
  readonly groups: Pick<GroupCoordinators, 'locate' | 'commitWithoutMember' | 'committedGroups'>;
  readonly replicas: Pick<BrokerReplicas, 'append' | 'fetch' | 'listOffsets' | 'endOffsetForEpoch' | 'hosted'>;
  readonly remoteLogs: Pick<RemoteLogManager, 'awaitUploadQuota' | 'partitionStatus' | 'updateStorage'>;
  readonly peers: Pick<BrokerPeers, 'call'>;
  /** Aborts when the broker stops. */
  readonly signal: AbortSignal;
}

/** Whether the cluster is configured to be restored in place, by taking over the objects of its source. */
export function isRestoredInPlace({ store, source }: BackupContext): boolean {
  return source?.url === store.url;
}

/** Returns a context that reads only what a restore can still read after the old key has been removed. */
export function withoutOldKey<Context extends BackupContext>(context: Context): Context {
  return { ...context, oldCipher: undefined };
}

/** Returns this broker's configuration including the dynamic configs of `image`. */
export function effectiveConfig({ config }: Pick<BackupContext, 'config'>, image: MetadataImage): ServerConfig {
  return layeredServerConfig(serverConfigLayers(image, config));
}
