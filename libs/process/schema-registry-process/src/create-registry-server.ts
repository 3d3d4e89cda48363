import type { KafkaClient } from '@milena/kafka-client';
import { failure, success } from '@milena/model';
import type { Platform } from '@milena/platform';
import { createSharedSchemaEngine } from '@milena/schema-formats';
import { SchemaRegistryServer, TopicSchemaLog } from '@milena/schema-registry-server';
import type { CompatibilityLevel } from '@milena/schemas';
import { Authorizer } from '@milena/security';
import type { NodeSecurity } from '@milena/service-process';
import type { FollowedMetadata } from './followed-metadata';

/** How long a request waits for the end of the schemas topic. A broker's failure is detected within this time. */
const CATCH_UP_TIMEOUT_MS = 15_000;
const NOT_CAUGHT_UP = failure('BROKER_NOT_AVAILABLE', 'this node has not caught up with the metadata log yet');

interface RegistryParts {
  readonly security: NodeSecurity;
  readonly platform: Platform;
  readonly metadata: FollowedMetadata;
  readonly client: KafkaClient;
}

/** Creates the logic of a registry from the node's configuration. Closing `client` stops it. */
export function createRegistryServer({ security, platform, metadata, client }: RegistryParts): SchemaRegistryServer {
  const { server } = security.config;
  const authorizer = new Authorizer(server, security.audit);
  const factorKey = 'schema.registry.topic.replication.factor';
  const topic = {
    client,
    logger: platform.logger,
    meter: platform.meter,
    topic: server.string('schema.registry.topic'),
    replicationFactor: server.isGiven(factorKey) ? server.number(factorKey) : undefined,
    registeredBrokers: () => [...metadata.image().brokers()].length,
    timeoutMs: CATCH_UP_TIMEOUT_MS,
    startsAfter: metadata.hasBroker,
  };
  return new SchemaRegistryServer({
    platform,
    engineOf: createSharedSchemaEngine({
      cpuMsMax: server.number('schema.registry.parser.cpu.max.ms'),
      memoryBytesMax: server.number('schema.registry.parser.memory.max.bytes'),
    }),
    defaultLevel: server.string('schema.registry.compatibility.level') as CompatibilityLevel,
    isStrict: server.boolean('schema.registry.compatibility.strict'),
    openLog: (consumer) => new TopicSchemaLog(topic, consumer),
    access: (caller, api) =>
      metadata.hasCaughtUp() ? success(authorizer.access(metadata.image(), caller, api)) : NOT_CAUGHT_UP,
    audit: security.audit,
    admitChange: security.auditLog.admitChange,
    clusterId: () => metadata.clusterId(),
  });
}
