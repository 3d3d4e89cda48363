import { AdminCommand, type Example } from '@milena/cli-runtime';
import type { Command } from 'commander';

const CONFIG = '--config server.properties';
const CLUSTER_ID = '--cluster-id 5L6g3nShT-eMCtK--X86sw';

/** Examples of the commands that are defined in this directory. A command group without an entry shows the first example of each of its subcommands. */
const EXAMPLES: Readonly<Record<string, readonly Example[]>> = {
  '': [
    ['Start a local cluster', 'milena dev'],
    ['Create a topic, in another terminal', 'milena topic create orders --partitions 3'],
    ['Produce a record', 'echo hello | milena produce orders'],
    ['Print all records and exit', 'milena consume orders --exit'],
  ],
  dev: [
    ['Start a cluster with example topics and traffic', 'milena dev --demo'],
    ['Start three controllers and three brokers', 'milena dev --controllers 3 --brokers 3 --data .milena/three'],
  ],
  lab: [['Compare controller failover times', 'milena lab --experiment controller-dies --plot failover.svg']],
  produce: [
    ['Produce one record', 'echo hello | milena produce orders'],
    ['Produce a record with a key and a header', "echo 'alice:paid' | milena produce orders -k : -H source:cli"],
  ],
  consume: [
    ['Print the last 10 records of each partition and exit', 'milena consume orders --offset -10 --exit'],
    ['Print the records since a time', 'milena consume orders --offset 2026-01-31T12:00:00Z'],
    ['Consume in a group, printing partition, offset and value', "milena consume orders -g billing -f '%p %o %v\\n'"],
  ],
  'migrate check': [
    ['Check a cluster before its quorum exists', 'milena migrate check --zookeeper zk-1:2181/kafka'],
    ['Check it from the active controller', 'milena migrate check --bootstrap-controller controller-1:9093'],
  ],
  'migrate status': [
    ['Show the phase and the next step', 'milena migrate status --bootstrap-controller controller-1:9093'],
    [
      'Wait until the metadata is copied',
      'milena migrate status --bootstrap-controller controller-1:9093 --wait HYBRID',
    ],
  ],
  'migrate rollback': [
    ['Give the cluster back to ZooKeeper', 'milena migrate rollback --bootstrap-controller controller-1:9093'],
    ['Roll back after the loss of the quorum', 'milena migrate rollback --zookeeper zk-1:2181/kafka --force'],
  ],
  'migrate finalize': [
    ['End the migration for good', 'milena migrate finalize --bootstrap-controller controller-1:9093'],
  ],
  'migrate offsets': [
    ['Show the offsets that would be committed', 'milena migrate offsets --zookeeper zk-1:2181/kafka --dry-run'],
    ['Commit the offsets of one group', 'milena migrate offsets billing --zookeeper zk-1:2181/kafka'],
  ],
  'migrate znodes': [
    ['Copy all znodes', 'milena migrate znodes --from zk-1:2181 --to shim-1:2281 --to-config admin.properties'],
    [
      'Compare one subtree with its copy',
      'milena migrate znodes --from zk-1:2181/app --to shim-1:2281/app --to-config admin.properties --verify',
    ],
  ],
  'topic create': [
    ['Create a replicated topic', 'milena topic create orders --partitions 6 --replication-factor 3'],
    ['Create a compacted topic', 'milena topic create customers --config cleanup.policy=compact'],
  ],
  'topic list': [
    ['List the topics of a remote cluster', 'milena topic list --bootstrap-server kafka-1:9092'],
    ['List the topics of the cluster in a profile', 'milena topic list --profile production'],
  ],
  'topic describe': [['Show the partitions of a topic', 'milena topic describe orders']],
  'topic add-partitions': [['Grow a topic to 12 partitions', 'milena topic add-partitions orders --total 12']],
  'topic reassign': [
    ['Move partition 0 to brokers 2, 3 and 4, and wait', 'milena topic reassign orders 0=2,3,4 --wait'],
    ['Move it at 10 MB/s', 'milena topic reassign orders 0=2,3,4 --throttle 10000000'],
    ['Cancel the reassignment of partition 0', 'milena topic reassign orders 0 --cancel'],
  ],
  'topic reassignments': [['List the reassignments of all topics', 'milena topic reassignments']],
  'topic elect-leader': [
    ['Move all leaders back to the preferred replicas', 'milena topic elect-leader'],
    ['Bring a partition online, accepting data loss', 'milena topic elect-leader orders --partition 0 --unclean'],
  ],
  'topic delete': [['Delete two topics', 'milena topic delete orders customers']],
  'group list': [['List all groups as JSON', 'milena group list --output json']],
  'group describe': [['Show the members and lag of a group', 'milena group describe billing']],
  'group delete': [['Delete a group that has no members', 'milena group delete billing']],
  'group reset-offsets': [
    ['Reprocess a topic from the beginning', 'milena group reset-offsets billing orders --to start'],
    ['Preview a reset to a time', 'milena group reset-offsets billing orders --to 2026-01-31T12:00:00Z --dry-run'],
  ],
  'group delete-offsets': [["Delete a group's offsets for one topic", 'milena group delete-offsets billing orders']],
  'broker list': [['List all brokers, including fenced ones', 'milena broker list']],
  'broker describe': [['Show broker 1, including its free disk space', 'milena broker describe 1']],
  'broker restart-check': [
    ['List the partitions that depend on broker 1', 'milena broker restart-check 1'],
    ['Wait up to ten minutes until controller 101 may stop', 'milena broker restart-check 101 --wait --timeout 600'],
  ],
  'config get': [
    ['Show the overridden keys of a topic', 'milena config get topic orders --changed'],
    ['Show one key of broker 1', 'milena config get broker 1 log.dirs'],
  ],
  'config set': [
    ['Retain records for one day', 'milena config set topic orders retention.ms=86400000'],
    ['Restore the default retention', 'milena config set topic orders --delete retention.ms'],
    ['Change a default of all brokers', 'milena config set broker default log.retention.ms=86400000'],
    ['Start a share group at the earliest offset', 'milena config set group jobs share.auto.offset.reset=earliest'],
  ],
  'features describe': [['Show the feature levels', 'milena features describe']],
  'features upgrade': [['Upgrade the metadata version', 'milena features upgrade metadata.version=29']],
  'features downgrade': [
    ['Check whether a downgrade is possible', 'milena features downgrade metadata.version=28 --dry-run'],
  ],
  init: [
    ['Create a secured node that listens on loopback', 'milena init cluster'],
    ['Create a secured node that is reachable over the network', 'milena init cluster --host kafka-1.example.com'],
  ],
  certificate: [
    ['Issue a broker certificate', 'milena certificate cluster node-2 --role broker --host kafka-2.example.com'],
    ['Renew the client certificate of a user', 'milena certificate cluster alice --days 90 --force'],
  ],
  'user set': [
    ['Create a user with a generated password', 'milena user set alice --command-config cluster/admin.properties'],
    ['Set a password from a file', 'cat password.txt | milena user set alice --password-stdin'],
  ],
  'user list': [['List the users of a secured cluster', 'milena user list --command-config cluster/admin.properties']],
  'user delete': [['Delete a user', 'milena user delete alice']],
  'acl allow': [
    ['Allow a user to read and write topics with a prefix', "milena acl allow alice READ,WRITE topic 'shop.*'"],
    ['Allow a user to join a consumer group', 'milena acl allow alice READ group billing'],
  ],
  'acl deny': [['Deny all users writes from a network', "milena acl deny '*' WRITE topic orders --host 10.1.0.0/16"]],
  'acl remove': [['Remove the ACL for one operation', "milena acl remove alice WRITE topic 'shop.*'"]],
  'acl why': [['Check whether a user may read a topic', 'milena acl why alice READ topic shop.orders']],
  'acl list': [['List all ACLs', 'milena acl list']],
  'audit verify': [['Verify a rotated file and the current one', 'milena audit verify node-1.audit.1 node-1.audit']],
  'quorum describe': [
    ['Show the lag of each node', 'milena quorum describe --replication'],
    ['Describe the quorum through a broker', 'milena quorum describe -b kafka-1:9092'],
  ],
  'quorum add-controller': [
    ['Add this controller', `milena quorum add-controller ${CONFIG} --bootstrap-controller kafka-1:9093`],
  ],
  'quorum remove-controller': [
    [
      'Remove controller 103',
      'milena quorum remove-controller --controller-id 103 --controller-directory-id mXc1PFjsTBWQd8Zo4EJ7lA',
    ],
  ],
  'quorum recover': [
    ['Print the recovery plan without changing anything', `milena quorum recover ${CONFIG} --from logs/*`],
    [
      'Recover, confirming with the cluster id',
      `milena quorum recover ${CONFIG} --from logs/* --yes-i-accept-data-loss 5L6g3nShT-eMCtK--X86sw`,
    ],
  ],
  server: [
    ['Run a node', `milena server ${CONFIG}`],
    ['Run a node with a config override', `milena server ${CONFIG} --set num.partitions=6`],
  ],
  'storage format': [
    ['Format the only controller of a new cluster', `milena storage format ${CONFIG} ${CLUSTER_ID} --standalone`],
    ['Format a broker', `milena storage format ${CONFIG} ${CLUSTER_ID}`],
    [
      'Format a controller that will join a quorum',
      `milena storage format ${CONFIG} ${CLUSTER_ID} --no-initial-controllers`,
    ],
  ],
  adopt: [
    ['Plan the adoption of a stopped Kafka node', `milena adopt --plan adoption ${CONFIG}`],
    ['Adopt the nodes of this machine', 'milena adopt --plan adoption --execute'],
    ['List what an undo would not give back to Kafka', 'milena adopt --undo --plan adoption'],
  ],
  'storage info': [['Show the ids of a formatted node', `milena storage info ${CONFIG}`]],
  'storage random-uuid': [['Generate a cluster id', 'milena storage random-uuid']],
  completion: [
    ['Enable completion in the current bash session', 'source <(milena completion bash)'],
    ['Enable completion in the current fish session', 'milena completion fish | source'],
  ],
};

/** Appends examples to the help of `command` and all its subcommands, and returns the examples of `command`. */
export function addExamples(command: Command, path: readonly string[] = []): readonly Example[] {
  const ofSubcommands = command.commands.flatMap((each) => addExamples(each, [...path, each.name()]).slice(0, 1));
  const examples =
    command instanceof AdminCommand ? command.definition.examples : (EXAMPLES[path.join(' ')] ?? ofSubcommands);
  const text = examples.map(([purpose, commandLine]) => `  # ${purpose}\n  ${commandLine}`).join('\n\n');
  if (text !== '') command.addHelpText('after', `\nExamples:\n${text}`);
  return examples;
}
