import type { QuotaEntity } from '@milena/metadata';
import { Scenario } from '../testing/scenario';
import { alterClientQuotas, type ClientQuotaAlteration } from './alter-client-quotas';

const alice: QuotaEntity = { user: 'alice' };
const limit = (entity: QuotaEntity, key: string, value: number | undefined): ClientQuotaAlteration => ({
  entity,
  alterations: [{ key, value }],
});

function alter(scenario: Scenario, entries: readonly ClientQuotaAlteration[], validateOnly = false) {
  const request = { principal: 'User:admin', entries, validateOnly, timeoutMs: 1000 };
  const { outcomes } = scenario.commit(alterClientQuotas(scenario.image, request));
  return outcomes.map((outcome) => (outcome.ok ? 'NONE' : outcome.error.code));
}

describe('alterClientQuotas', () => {
  it('sets and removes quotas, and writes nothing for unchanged values or validate-only requests', () => {
    const scenario = new Scenario();
    expect(alter(scenario, [limit(alice, 'producer_byte_rate', 1000)], true)).toEqual(['NONE']);
    expect(scenario.lastRecords).toEqual([]);
    alter(scenario, [limit(alice, 'producer_byte_rate', 1000)]);
    expect(scenario.image.clientQuota(alice, 'producer_byte_rate')).toBe(1000);
    alter(scenario, [limit(alice, 'producer_byte_rate', 1000)]);
    expect(scenario.lastRecords).toEqual([]);
    alter(scenario, [limit(alice, 'producer_byte_rate', undefined)]);
    expect([...scenario.image.clientQuotas()]).toEqual([]);
  });

  it.each([
    ['nobody', {}, 'producer_byte_rate', 1],
    ['an empty name', { user: '' }, 'producer_byte_rate', 1],
    ['an address beside a user', { user: 'alice', ip: '::1' }, 'producer_byte_rate', 1],
    ['a name for an address', { ip: 'localhost' }, 'connection_creation_rate', 1],
    ['a key of addresses for a user', alice, 'connection_creation_rate', 1],
    ['nothing a second', alice, 'request_percentage', 0],
    ['no number', alice, 'request_percentage', Number.NaN],
    ['a fraction of a byte', alice, 'producer_byte_rate', 0.5],
    ['more connections than Kafka counts', { ip: '10.0.0.1' }, 'connection_creation_rate', 2 ** 31],
  ] as const)('rejects %s', (_what, entity, key, value) => {
    expect(alter(new Scenario(), [limit(entity, key, value)])).toEqual(['INVALID_REQUEST']);
  });

  it('handles entities independently and rejects a duplicate entity', () => {
    const scenario = new Scenario();
    const app = limit({ 'client-id': 'app' }, 'consumer_byte_rate', 5);
    const twice = limit(alice, 'consumer_byte_rate', 5);
    expect(alter(scenario, [twice, app, twice])).toEqual(['INVALID_REQUEST', 'NONE', 'INVALID_REQUEST']);
    expect([...scenario.image.clientQuotas()]).toHaveLength(1);
  });

  it('rejects more changes than fit into one batch', () => {
    const alterations = Array.from({ length: 10_001 }, (_, index) => ({ key: `${index}`, value: 1 }));
    expect(alter(new Scenario(), [{ entity: alice, alterations }])).toEqual(['POLICY_VIOLATION']);
  });
});
