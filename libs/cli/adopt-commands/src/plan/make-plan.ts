import { CommandFailure, keyValues } from '@milena/cli-runtime';
import { propertiesText } from '@milena/config';
import type { ServerConfig } from '@milena/config-schema';
import { readTextFile, replaceFile } from '@milena/log-store';
import { encodeMetadataRecord } from '@milena/metadata';
import { parseReachableEndpoint, type Endpoint } from '@milena/model';
import type { Disk, Platform } from '@milena/platform';
import type { AdoptOptions } from '../adopt-options';
import { blocker, note } from '../finding';
import { loadNewConfig } from '../node/check-new-config';
import { readKraftSource } from '../source/read-kraft-source';
import { readZookeeperSource } from '../source/read-zookeeper-source';
import { adoptedRecords, type ConfiguredBroker } from './adopted-records';
import { configPath, planId, removePlan, writePlan, type AdoptionPlan, type KafkaMajorVersion } from './adoption-plan';
import { convertConfig, kafkaProperties, type ConvertedConfig } from './convert-config';
import { defaultFindings, kafkaMajorVersion } from './kafka-defaults';
import { listItems, type KafkaNode } from './kafka-node';
import { weakerSecurity } from './weaker-security';

/** Reads Kafka's metadata and writes the plan directory, even if the plan has blockers. Changes nothing of Kafka's. */
export async function makePlan(
  { disk, clock }: Pick<Platform, 'disk' | 'clock'>,
  nodes: readonly KafkaNode[],
  options: AdoptOptions,
  environment: NodeJS.ProcessEnv,
): Promise<AdoptionPlan> {
  const { zookeeperConnect, file = '' } = nodes[0] ?? {};
  const controllers = newControllers(nodes, options, zookeeperConnect !== undefined);
  const overrides = keyValues(options.set, '--set');
  const readAtMs = clock.wallMs();
  const source =
    zookeeperConnect === undefined
      ? readKraftSource(disk, nodes, options.controllerDir)
      : await readZookeeperSource(zookeeperConnect, file);
  await removePlan(disk, options.plan);
  const version = kafkaMajorVersion(source);
  const isSet = (node: KafkaNode, key: string): boolean =>
    kafkaProperties(node, version).has(key) || overrides.some(({ name }) => name === key);
  const findings = [...defaultFindings(nodes, version, isSet)];
  const brokers: ConfiguredBroker[] = [];
  const acls = source.records.filter((record) => record.type === 'AccessControlEntryRecord');
  let server: ServerConfig | undefined;
  for (const node of nodes) {
    const converted = convertConfig(node, controllers, version);
    const path = configPath(options.plan, node.nodeId);
    await replaceFile(disk, path, configText(converted, overrides));
    const loaded = loadNewConfig(path, environment);
    findings.push(...converted.findings, ...(loaded.ok ? loaded.warnings.map(note) : loaded.problems.map(blocker)));
    if (loaded.ok) findings.push(...weakerSecurity(loaded.config, acls));
    if (!node.isBroker) continue;
    if (loaded.ok) server ??= loaded.config.server;
    // The broker replaces these listeners when it registers, before it is unfenced.
    const listeners = (loaded.ok ? loaded.config.listeners.clients : []).map(
      ({ name, advertised, securityProtocol }) => ({ name, ...advertised, securityProtocol }),
    );
    const rack = loaded.ok ? loaded.config.rack : undefined;
    brokers.push({ id: node.nodeId, listeners, ...(rack === undefined ? {} : { rack }) });
  }
  const adopted = adoptedRecords(source, brokers, server);
  const content: Omit<AdoptionPlan, 'id'> = {
    readAtMs,
    ...(source.logEnd && { kafkaLogEnd: source.logEnd }),
    clusterId: source.clusterId,
    kafkaMajorVersion: version,
    ...(zookeeperConnect === undefined ? { source: 'kraft' } : { source: 'zookeeper', zookeeperConnect }),
    nodes: nodes.map(({ nodeId, isBroker, isController, metadataDir, dataDirs }) => ({
      nodeId,
      isBroker,
      isController: isController || controllers.has(nodeId),
      metadataDir,
      dataDirs,
    })),
    voters: source.voters,
    records: adopted.records.map((record) => Buffer.from(encodeMetadataRecord(record)).toString('base64')),
    findings: [...source.findings, ...adopted.findings, ...findings],
  };
  const plan = { id: planId(content), ...content };
  await writePlan(disk, options.plan, plan);
  return plan;
}

/** Throws a CommandFailure if the files and options would give other configuration files than the existing plan has. */
export function requireSameConfigs(
  disk: Disk,
  nodes: readonly KafkaNode[],
  options: AdoptOptions,
  version: KafkaMajorVersion,
): void {
  const controllers = newControllers(nodes, options, nodes[0]?.zookeeperConnect !== undefined);
  const overrides = keyValues(options.set, '--set');
  for (const node of nodes) {
    const path = configPath(options.plan, node.nodeId);
    if (readTextFile(disk, path) === configText(convertConfig(node, controllers, version), overrides)) continue;
    const hint = 'make the change in that file, and run the command with only --plan and --execute';
    throw new CommandFailure(2, `the adoption has begun, so the changed settings are not written to ${path}; ${hint}`);
  }
}

function configText({ properties }: ConvertedConfig, overrides: ReturnType<typeof keyValues>): string {
  return propertiesText(
    Object.fromEntries([...properties, ...overrides.map(({ name, value }) => [name, value] as const)]),
  );
}

/** Parses `--controllers`, and rejects the options of the other source and keys that the plan depends on. */
function newControllers(
  nodes: readonly KafkaNode[],
  { controllers: text, controllerDir, set }: AdoptOptions,
  isZookeeper: boolean,
): ReadonlyMap<number, Endpoint> {
  const fixed = set.find((item) => /^\s*(node\.id|process\.roles|log\.dirs?|metadata\.log\.dir)\s*=/.test(item));
  if (fixed !== undefined) throw new CommandFailure(2, `--set ${fixed}: ids, roles and directories cannot change`);
  if (isZookeeper && controllerDir.length > 0)
    throw new CommandFailure(2, '--controller-dir applies only to a KRaft cluster');
  if (!isZookeeper && text !== undefined)
    throw new CommandFailure(2, '--controllers applies only to ZooKeeper mode; a KRaft cluster keeps its controllers');
  const controllers = new Map<number, Endpoint>();
  for (const item of listItems(text)) {
    const match = /^(\d{1,9})@(.+)$/.exec(item);
    const id = Number(match?.[1]);
    const endpoint = parseReachableEndpoint(match?.[2] ?? '');
    if (endpoint === undefined || controllers.has(id) || !nodes.some(({ nodeId }) => nodeId === id))
      throw new CommandFailure(
        2,
        `--controllers: ${item}: must be id@host:port, with the id of a broker, each id once`,
      );
    controllers.set(id, endpoint);
  }
  if (isZookeeper && controllers.size === 0)
    throw new CommandFailure(2, 'name the brokers that also become controllers: --controllers id@host:port,...');
  return controllers;
}
