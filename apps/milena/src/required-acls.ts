import type { DeniedResourceType } from '@milena/cli-runtime';
import type { Command } from 'commander';

/** By resource type, the operations that a command needs, and the resources unless the type is CLUSTER. */
type Needs = Partial<Record<DeniedResourceType, string>>;
/** Derives the needs of a command from its parsed arguments and options. */
type NeedsOf = (args: readonly unknown[], options: { readonly group?: string }) => Needs;

const cluster =
  (operations: string): NeedsOf =>
  () => ({ CLUSTER: `${operations} on the cluster` });
const on = (operations: string, noun: string, names: unknown): string =>
  `${operations} on ${noun} ${[names].flat().map(String).join(', ')}`;
const topic =
  (operations: string): NeedsOf =>
  ([names]) => ({ TOPIC: on(operations, 'topic', names) });
const config =
  (operation: string): NeedsOf =>
  ([, name]) => ({
    TOPIC: on(operation, 'topic', name),
    GROUP: on(operation, 'group', name),
    CLUSTER: `${operation} on the cluster`,
  });
const offsets =
  (operation: string): NeedsOf =>
  ([group, name]) => ({ GROUP: on(operation, 'group', group), TOPIC: on('READ', 'topic', name) });

/**
 * The ACLs of the commands that use the Kafka protocol, whose errors name only a resource type. Each entry has the
 * operation that the whole command needs, and not the DESCRIBE that it implies, although that may be denied first.
 */
export const REQUIRED_ACLS: Readonly<Record<string, NeedsOf>> = {
  // A broker denies InitProducerId on the cluster, although WRITE on any topic allows it.
  produce: ([name]) => ({ TOPIC: on('WRITE', 'topic', name), CLUSTER: on('WRITE', 'topic', name) }),
  consume: ([names], { group }) => ({ TOPIC: on('READ', 'topic', names), GROUP: on('READ', 'group', group) }),
  'topic create': topic('CREATE'),
  'topic describe': topic('DESCRIBE'),
  'topic add-partitions': topic('ALTER'),
  'topic delete': topic('DELETE'),
  'topic reassign': ([name]) => ({ CLUSTER: 'ALTER on the cluster', TOPIC: on('ALTER_CONFIGS', 'topic', name) }),
  'topic reassignments': cluster('DESCRIBE'),
  'topic elect-leader': ([name]) => ({ CLUSTER: 'ALTER on the cluster', TOPIC: on('DESCRIBE', 'topic', name) }),
  'group describe': ([names]) => ({ GROUP: on('DESCRIBE', 'group', names), TOPIC: "DESCRIBE on the group's topics" }),
  'group delete': ([names]) => ({ GROUP: on('DELETE', 'group', names) }),
  'group reset-offsets': offsets('READ'),
  'group delete-offsets': offsets('DELETE'),
  'config get': config('DESCRIBE_CONFIGS'),
  'config set': config('ALTER_CONFIGS'),
  'features upgrade': cluster('ALTER'),
  'features downgrade': cluster('ALTER'),
  'user set': cluster('ALTER'),
  'user list': cluster('DESCRIBE'),
  'user delete': cluster('ALTER'),
  'acl allow': cluster('ALTER'),
  'acl deny': cluster('ALTER'),
  'acl remove': cluster('ALTER'),
  'acl list': cluster('DESCRIBE'),
  'acl why': cluster('DESCRIBE and DESCRIBE_CONFIGS'),
  'quorum describe': cluster('DESCRIBE'),
  'quorum add-controller': cluster('ALTER'),
  'quorum remove-controller': cluster('ALTER'),
  'quorum replace-controller': cluster('ALTER'),
  'migrate offsets': () => ({ GROUP: 'READ on the groups', TOPIC: "READ on the groups' topics" }),
};

/** Describes the ACL of a resource type that a parsed command needs, such as `READ on topic orders`. */
export function requiredAcl(command: Command, type: DeniedResourceType): string | undefined {
  const words = [];
  for (let each = command; each.parent !== null; each = each.parent) words.unshift(each.name());
  return REQUIRED_ACLS[words.join(' ')]?.(command.processedArgs, command.opts())[type];
}
