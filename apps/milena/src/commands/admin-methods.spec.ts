import { createFileRegistry, fromBinary } from '@bufbuild/protobuf';
import { FileDescriptorSetSchema } from '@bufbuild/protobuf/wkt';
import { AdminCommand } from '@milena/cli-runtime';
import { DESCRIPTOR_SET } from '@milena/proto/descriptor-set';
import type { Command } from 'commander';
import { createProgram } from '../program';

/** The commands that do the job of admin methods without a gateway. An `adminCommand` declares its methods itself. */
const WITHOUT_GATEWAY: Readonly<Record<string, readonly string[]>> = {
  'acl allow': ['AclService/CreateAcl'],
  'acl list': ['AclService/ListAcls'],
  'acl remove': ['AclService/DeleteAcl'],
  'acl why': ['UserService/ExplainAccess'],
  'broker describe': ['BrokerService/GetBroker'],
  'broker list': ['BrokerService/ListBrokers'],
  'broker restart-check': ['ClusterService/GetRestartCheck'],
  'config get': [
    'TopicService/GetTopicConfig',
    'TopicService/ListTopicConfigs',
    'BrokerService/ListBrokerConfigs',
    'GroupService/ListGroupConfigs',
  ],
  'config set': [
    'TopicService/UpdateTopicConfigs',
    'BrokerService/UpdateBrokerConfigs',
    'GroupService/UpdateGroupConfigs',
  ],
  consume: ['RecordService/ListRecords', 'RecordService/TailRecords'],
  'features describe': ['ClusterService/ListFeatures', 'ClusterService/GetFeature'],
  'features upgrade': ['ClusterService/UpdateFeature'],
  'group delete': ['GroupService/DeleteGroup'],
  'group delete-offsets': ['GroupService/DeleteGroupOffsets'],
  'group describe': ['GroupService/GetGroup', 'GroupService/ListGroupOffsets'],
  'group list': ['GroupService/ListGroups'],
  'group reset-offsets': ['GroupService/ResetGroupOffsets'],
  'migrate check': ['MigrationService/CheckMigration'],
  'migrate finalize': ['MigrationService/FinalizeMigration'],
  'migrate rollback': ['MigrationService/RollbackMigration'],
  'migrate status': ['MigrationService/GetMigration'],
  produce: ['RecordService/ProduceRecords'],
  'quorum add-controller': ['QuorumService/AddVoter'],
  'quorum describe': ['QuorumService/GetQuorum'],
  'quorum remove-controller': ['QuorumService/RemoveVoter'],
  'topic add-partitions': ['TopicService/AddPartitions'],
  'topic create': ['TopicService/CreateTopic'],
  'topic delete': ['TopicService/DeleteTopic'],
  'topic describe': ['TopicService/GetTopic', 'TopicService/ListPartitions'],
  'topic elect-leader': ['TopicService/ElectLeaders'],
  'topic list': ['TopicService/ListTopics'],
  'topic reassign': ['TopicService/ReassignPartitions', 'TopicService/CancelReassignments'],
  'topic reassignments': ['TopicService/ListReassignments'],
  'user delete': ['UserService/DeleteUser'],
  'user list': ['UserService/ListUsers', 'UserService/GetUser'],
  'user set': ['UserService/SetUserPassword'],
};

/** Every method that reflection lists, as `Service/Method`. */
function adminMethods(): readonly string[] {
  const registry = createFileRegistry(fromBinary(FileDescriptorSetSchema, Buffer.from(DESCRIPTOR_SET, 'base64')));
  return [...registry.files]
    .filter(({ proto }) => proto.package === 'milena.admin.v1')
    .flatMap(({ services }) => services.flatMap(({ name, methods }) => methods.map((each) => `${name}/${each.name}`)));
}

/** The methods that a command and its subcommands offer. An entry of the table counts only if its command exists. */
function offeredMethods(command: Command, path: readonly string[] = []): readonly string[] {
  const own = command instanceof AdminCommand ? command.definition.methods : (WITHOUT_GATEWAY[path.join(' ')] ?? []);
  return [...own, ...command.commands.flatMap((each) => offeredMethods(each, [...path, each.name()]))];
}

describe('the admin API and the CLI', () => {
  const methods = adminMethods();
  const offered = offeredMethods(createProgram({ environment: {} }));

  it('has a command for every method', () => {
    expect(methods.filter((method) => !offered.includes(method))).toEqual([]);
  });

  it('has no command that names a method which does not exist', () => {
    expect(offered.filter((method) => !methods.includes(method))).toEqual([]);
  });
});
