import type { Disk } from '@milena/platform';
import { configPath, type AdoptionPlan, type PlannedNode } from '../plan/adoption-plan';
import { convertConfig, listenerProtocols } from '../plan/convert-config';
import { readKafkaNodes, readPropertiesFile, type KafkaNode } from '../plan/kafka-node';

/** The keys that decide how long records and offsets stay, and when a record is safe. */
const DATA_KEY =
  /^(log\.(retention\.(ms|minutes|hours|bytes)|cleanup\.policy|cleaner\.(enable|(delete\.retention|(min|max)\.compaction\.lag)\.ms))|offsets\.retention\.minutes|min\.insync\.replicas|unclean\.leader\.election\.enable|delete\.topic\.enable)$/;
/** The keys that decide who may connect, as whom, and what they may do. */
const ACCESS_KEY =
  /^(authorizer\.class\.name|super\.users|allow\.everyone\.if\.no\.acl\.found)$|(^|\.)(sasl\.(jaas\.config|enabled\.mechanisms|oauthbearer\.(expected|jwks\.endpoint\.url|sub)(\.|$))|ssl\.(client\.auth|principal\.mapping\.rules|truststore\.(location|certificates)))/;

/**
 * Yields the differences between Kafka's configuration `files` and those of the plan by which Kafka would delete records
 * or admit clients that Milena did not. The sentences contain no values, because some are passwords.
 */
export function* configFileBlockers(
  disk: Disk,
  { plan, planDir, files }: { plan: AdoptionPlan; planDir: string; files: readonly string[] },
  nodes: readonly PlannedNode[],
): Iterable<string> {
  const kafkaNodes = readKafkaNodes(disk, files);
  for (const { nodeId } of nodes) {
    const kafka = kafkaNodes.find((each) => each.nodeId === nodeId);
    const path = configPath(planDir, nodeId);
    const milena = readPropertiesFile(disk, path);
    if (kafka === undefined) yield `add --config with the file with which Kafka will start node ${nodeId}`;
    else if (milena === undefined) yield `${path} is missing; copy there the file with which Milena ran node ${nodeId}`;
    else {
      const hint = `change Kafka's file, or, to return to Kafka's setting, change ${path}`;
      for (const name of differences(kafka, milena, plan))
        yield `${name} differs between ${kafka.file} and Milena's file; ${hint}`;
    }
  }
}

function* differences(node: KafkaNode, milena: ReadonlyMap<string, string>, plan: AdoptionPlan): Iterable<string> {
  const kafka = convertConfig(node, new Map(), plan.kafkaMajorVersion).properties;
  const kafkaListeners = listenerProtocols(kafka);
  const milenaListeners = listenerProtocols(milena);
  for (const [name, protocol] of kafkaListeners) {
    if (milenaListeners.get(name) !== protocol) yield `the listener ${name}`;
  }
  for (const key of new Set([...kafka.keys(), ...milena.keys()])) {
    const listener = /^listener\.name\.([^.]+)\./.exec(key)?.[1]?.toUpperCase();
    if (listener !== undefined && !kafkaListeners.has(listener)) continue;
    if ((DATA_KEY.test(key) || ACCESS_KEY.test(key)) && (kafka.get(key) ?? '') !== (milena.get(key) ?? '')) yield key;
  }
}
