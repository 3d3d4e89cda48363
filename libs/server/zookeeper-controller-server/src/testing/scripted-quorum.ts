import { announceZkBrokerRpc, brokerHeartbeatRpc } from '@milena/cluster-protocol';
import { createDelta, emptyImage, imageRecords, type MetadataImage, type MetadataRecord } from '@milena/metadata';
import { addOffset, success } from '@milena/model';
import { noTracer, silentLogger } from '@milena/platform';
import {
  callTo,
  controllerBody,
  controllerEpochBody,
  migrationBody,
  readControllerEpochBody,
  type TransactionStep,
} from '@milena/zookeeper';
import { CONTROLLER_EPOCH_PATH, CONTROLLER_PATH, MIGRATION_PATH, openZnodes } from '@milena/zookeeper-controller';
import { AllPushes } from '../push/all-pushes';
import type { ZookeeperModeFixture } from './zookeeper-mode-fixture';

const ID = 3000;
const ENDPOINT = { host: 'quorum', port: 9093 };

/** Test fixture: a KRaft controller as brokers in ZooKeeper mode see it. It decides nothing, and writes no metadata. */
export class ScriptedQuorum {
  image: MetadataImage = emptyImage;
  /** The epoch that each broker announced last. */
  readonly announced = new Map<number, number>();
  /** The metadata offset in the last heartbeat of each broker. */
  readonly reported = new Map<number, number>();
  readonly #process;
  readonly #session;
  #pushes: AllPushes | undefined;

  /** Brokers that the fixture starts from now on have the migration enabled. */
  constructor(private readonly fixture: ZookeeperModeFixture) {
    fixture.quorum = [ENDPOINT];
    this.#session = fixture.operator();
    this.#process = fixture.network.join(ENDPOINT.host);
    const server = this.#process.server(ENDPOINT.port);
    server.unary(announceZkBrokerRpc.method, (bytes) => {
      const { brokerId, brokerEpoch } = announceZkBrokerRpc.decodeRequest(bytes);
      this.announced.set(brokerId, brokerEpoch);
      return Promise.resolve(success(announceZkBrokerRpc.encodeResponse(success(null))));
    });
    server.unary(brokerHeartbeatRpc.method, (bytes) => {
      const { brokerId, currentMetadataOffset } = brokerHeartbeatRpc.decodeRequest(bytes);
      this.reported.set(brokerId, currentMetadataOffset);
      const response = success({ isCaughtUp: true, isFenced: false, shouldShutDown: false });
      return Promise.resolve(success(brokerHeartbeatRpc.encodeResponse(response)));
    });
    server.start();
  }

  /** Replaces the elected broker, and takes the metadata from its image. Pushes nothing yet. */
  async claim({ isFinalized = false } = {}): Promise<void> {
    const { time } = this.fixture;
    const records = [...imageRecords(this.fixture.controller()?.server.context.image() ?? emptyImage)];
    this.append(
      records.map((each) => (each.type === 'RegisterBrokerRecord' ? { ...each, isMigratingZkBroker: true } : each)),
    );
    const former = await time.resolve(this.#session.request(callTo.getData(CONTROLLER_EPOCH_PATH)));
    const controllerEpoch = (former.ok ? readControllerEpochBody(former.value.data) : 0) + 1;
    const progress = { kraftEpoch: 1, metadataOffset: this.image.provenance.offset, metadataEpoch: 1, isFinalized };
    await this.#write([
      { operation: 'setData', path: CONTROLLER_EPOCH_PATH, data: controllerEpochBody(controllerEpoch), version: -1 },
      deletion(CONTROLLER_PATH),
      creation(CONTROLLER_PATH, controllerBody({ leaderId: ID, timestampMs: 0, kraftEpoch: 1 })),
      creation(MIGRATION_PATH, migrationBody({ migrationId: this.fixture.clusterId, controllerId: ID, ...progress })),
    ]);
    this.#pushes = new AllPushes({
      platform: { timers: time.timers, logger: silentLogger, tracer: noTracer },
      connector: this.#process.connector,
      controllerId: ID,
      controllerEpoch,
      isKraftController: true,
      listenerName: 'INTERNAL',
      onRejected: ({ message }) => this.fixture.fatal.push(new Error(message)),
    });
  }

  /** Changes the image without a push. Returns the change. */
  append(records: readonly MetadataRecord[]) {
    const delta = createDelta(this.image);
    for (const [index, record] of records.entries())
      delta.replay(record, addOffset(this.image.provenance.offset, index + 1), 1);
    this.image = delta.apply();
    return { delta, image: this.image };
  }

  /** Changes the image and pushes the change; as a full image if an earlier change was not pushed. */
  push(records: readonly MetadataRecord[] = [{ type: 'NoOpRecord' }]): void {
    this.#pushes?.push(this.append(records));
  }

  /** Deletes znodes in one multi. */
  delete(...paths: readonly string[]): Promise<void> {
    return this.#write(paths.map(deletion));
  }

  async #write(steps: readonly TransactionStep[]): Promise<void> {
    const call = callTo.transaction({ operation: 'multi', steps });
    const written = await this.fixture.time.resolve(this.#session.request(call));
    if (!written.ok) throw new Error(written.error);
  }
}

function creation(path: string, data: Buffer): TransactionStep {
  return { operation: 'create', path, data, acl: openZnodes(path), flags: 0 };
}

function deletion(path: string): TransactionStep {
  return { operation: 'delete', path, version: -1 };
}
