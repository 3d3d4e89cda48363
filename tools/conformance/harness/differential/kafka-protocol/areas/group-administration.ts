import { newGroup, stableGroup } from '../groups.ts';
import type { RecordingKafkaClient } from '../recording-kafka-client.ts';

export async function sendRequests(broker: RecordingKafkaClient) {
  const member = await stableGroup(broker, 'described');
  const group = member.Group;
  const none = broker.named('none');
  const describe = (title: string, version: number, groups: readonly string[], more?: object) =>
    broker.compare(title, 'DescribeGroups', version, { Groups: groups, ...more });
  for (const version of [0, 5, 6]) await describe(`described in version ${version}`, version, [group, none, '']);
  await describe('described, nobody', 5, []);
  await describe('described, one twice', 5, [none, none]);
  await describe('described with operations', 5, [group, none], { IncludeAuthorizedOperations: true });

  const list = async (title: string, version: number, filters: object) => {
    const response = await broker.request('ListGroups', version, filters);
    // Ignore the groups of other areas.
    response.Groups = response.Groups?.filter(({ Group }) => Group === group) ?? null;
    broker.record(title, response);
  };
  for (const version of [0, 3, 4, 5]) await list(`listed in version ${version}`, version, {});
  await list('listed by state', 5, { StatesFilter: ['stable'] });
  await list('listed by another state', 5, { StatesFilter: ['Empty'] });
  await list('listed by an unknown state', 5, { StatesFilter: ['Nonsense'] });
  await list('listed by type', 5, { TypesFilter: ['Classic'] });
  await list('listed by another type', 5, { TypesFilter: ['consumer'] });
  await list('listed by an unknown type', 5, { TypesFilter: ['Nonsense'] });

  const remove = (title: string, groups: readonly string[]) =>
    broker.compare(title, 'DeleteGroups', 2, { Groups: groups });
  await remove('deleted with members', [group, none, '']);
  await remove('deleted, nobody', []);
  await broker.request('LeaveGroup', 4, { Group: group, Members: [{ MemberID: member.MemberID }] });
  await describe('described without members', 5, [group]);
  await remove('deleted', [group]);
  await remove('deleted again', [group]);
  await remove('deleted, one twice', [await newGroup(broker, 'twice'), broker.named('twice')]);
  await describe('described after it was deleted', 6, [group]);
}
