import type { RecordingKafkaClient } from '../recording-kafka-client.ts';

const exact = 0;
const byDefault = 1;
const any = 2;

export async function sendRequests(broker: RecordingKafkaClient) {
  const alice = broker.named('alice');
  const app = broker.named('app');
  const entity = (components: Record<string, string | null>) =>
    Object.entries(components).map(([Type, Name]) => ({ Type, Name }));
  const limit = (Key: string, Value: number) => ({ Key, Value });
  const alter = (title: string, components: Record<string, string | null>, Ops: readonly object[], more = {}) =>
    broker.compare(title, 'AlterClientQuotas', 1, { Entries: [{ Entity: entity(components), Ops }], ...more });
  const user = { user: alice };
  await alter('a user', user, [limit('producer_byte_rate', 1000), limit('request_percentage', 12.5)]);
  await alter('a user at a client', { ...user, 'client-id': app }, [limit('consumer_byte_rate', 2000)]);
  await alter('a user at any client', { ...user, 'client-id': null }, [limit('controller_mutation_rate', 0.5)]);
  await alter('a client', { 'client-id': app }, [limit('producer_byte_rate', 3000)]);
  await alter('an address', { ip: '10.1.2.3' }, [limit('connection_creation_rate', 5)]);
  await alter('only validated', user, [limit('consumer_byte_rate', 1)], { ValidateOnly: true });
  await invalidRequests(alter, user, limit);
  await described(broker, { alice, app });
  await alter('removed', user, [{ Key: 'request_percentage', Remove: true }]);
  await alter('removed again', user, [{ Key: 'request_percentage', Remove: true }]);
  const wanted = [{ EntityType: 'user', MatchType: exact, Match: alice }];
  await broker.compare('described afterwards', 'DescribeClientQuotas', 1, { Components: wanted, Strict: true });
  const entry = { Entity: entity(user), Ops: [limit('consumer_byte_rate', 7)] };
  await broker.compare('one entity twice', 'AlterClientQuotas', 1, { Entries: [entry, entry] });
}

async function invalidRequests(
  alter: (title: string, components: Record<string, string>, Ops: readonly object[]) => Promise<unknown>,
  user: { user: string },
  limit: (Key: string, Value: number) => object,
) {
  const rate = [limit('producer_byte_rate', 1000)];
  await alter('nobody', {}, rate);
  await alter('an unknown kind', { group: 'x' }, rate);
  await alter('an empty name', { user: '' }, rate);
  await alter('an address and a user', { ...user, ip: '10.1.2.3' }, rate);
  await alter('no address', { ip: 'no address' }, [limit('connection_creation_rate', 5)]);
  await alter('a host name', { ip: 'localhost' }, [limit('connection_creation_rate', 5)]);
  await alter('an unknown key', user, [limit('no.such.key', 1)]);
  await alter('a key of addresses', user, [limit('connection_creation_rate', 1)]);
  await alter('a fraction', user, [limit('producer_byte_rate', 10.5)]);
  await alter('nothing a second', user, [limit('producer_byte_rate', 0)]);
  await alter('less than nothing', user, [limit('producer_byte_rate', -1)]);
  await alter('one key twice', user, [limit('consumer_byte_rate', 1), limit('consumer_byte_rate', 2)]);
  await alter('an unknown key removed', user, [{ Key: 'no.such.key', Remove: true }]);
}

async function described(broker: RecordingKafkaClient, { alice, app }: { alice: string; app: string }) {
  const describe = async (whom: string, Components: readonly object[], Strict = false) => {
    const response = await broker.request('DescribeClientQuotas', 1, { Components, Strict });
    const entries = response.Entries?.map(({ Entity, Values }) => {
      const names = Entity.map(({ Type, Name }) => `${Type}=${Name}`);
      return { Name: names.join(), Values: Object.fromEntries(Values.map(({ Key, Value }) => [Key, Value])) };
    });
    broker.record(`described: ${whom}`, { ...response, Entries: entries ?? null });
  };
  const component = (EntityType: string, MatchType: number, Match: string | null = null) => ({
    EntityType,
    MatchType,
    Match,
  });
  await describe('everything of a user', [component('user', exact, alice)]);
  await describe('a user alone', [component('user', exact, alice)], true);
  await describe('a user at a client', [component('user', exact, alice), component('client-id', exact, app)], true);
  await describe('a user at any client', [component('user', exact, alice), component('client-id', byDefault)]);
  await describe('a user at whatever client', [component('user', exact, alice), component('client-id', any)]);
  await describe('nobody, strictly', [], true);
  await describe('an unknown kind', [component('group', any)]);
  await describe('one kind twice', [component('user', any), component('user', byDefault)]);
  await describe('an exact name that is none', [component('user', exact)]);
  await describe('a default with a name', [component('user', byDefault, alice)]);
  await describe('an unknown way to match', [component('user', 9)]);
  await describe('an address with a user', [component('user', any), component('ip', any)]);
  await describe('no kind', [component('', any)]);
}
