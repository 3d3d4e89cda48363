import { KafkaClient } from '@milena/kafka-client';
import { success, type Endpoint } from '@milena/model';
import { SchemaRegistryServer, TopicSchemaLog, type RegistryOperations } from '@milena/schema-registry-server';
import { Access } from '@milena/security';
import { KAFKA_PACKETS, packetConnectorOf } from '../clients/packet-connector';
import { Machine, type ProcessIncarnation } from '../machine';
import { createFakeSchemaEngine } from '../workload/schemas/fake-schema-engine';
import type { World } from '../world';

export const SCHEMAS_TOPIC = '_schemas';

export interface RegistryNodeOptions {
  readonly world: World;
  readonly host: string;
  readonly bootstrap: readonly Endpoint[];
}

/** A production schema registry on its own machine. It has no listener: clients call its operations. */
export class RegistryNode {
  readonly host: string;
  readonly machine: Machine;
  #server: SchemaRegistryServer | undefined;

  constructor(private readonly options: RegistryNodeOptions) {
    const { world, host } = options;
    this.host = host;
    this.machine = new Machine({
      world,
      host,
      syncLatencyMs: { min: 0, max: 0 },
      logger: world.logger.child({ host }),
      start: (incarnation) => this.#start(incarnation),
    });
  }

  /** The operations of the running process; undefined while it is down or paused. A crash leaves calls unresolved. */
  get operations(): RegistryOperations | undefined {
    return this.machine.isAwake ? this.#server?.operations : undefined;
  }

  #start({ platform, network }: ProcessIncarnation): void {
    const { bootstrap } = this.options;
    const client = new KafkaClient({
      platform,
      connector: packetConnectorOf(network.connector, platform.timers, KAFKA_PACKETS),
      bootstrap,
      clientId: this.host,
      sasl: undefined,
      connectTimeoutMs: 1_000,
      retryMs: 0,
      onRetry: () => undefined,
    });
    const topic = { topic: SCHEMAS_TOPIC, replicationFactor: undefined, registeredBrokers: () => bootstrap.length };
    const { logger, meter } = platform;
    const engine = createFakeSchemaEngine(platform);
    this.#server = new SchemaRegistryServer({
      platform,
      engineOf: () => engine,
      openLog: (consumer) => new TopicSchemaLog({ client, logger, meter, ...topic, timeoutMs: 5_000 }, consumer),
      defaultLevel: 'BACKWARD',
      access: () => success(new Access()),
      audit: () => undefined,
      admitChange: () => true,
      clusterId: () => undefined,
    });
  }
}
