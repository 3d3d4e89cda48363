import type { BrokerContext } from '@milena/broker-server';
import { withMethods } from '../../with-methods';
import type { PortBug } from './planted-ports';

type Shares = BrokerContext['shares'];
type Members = Shares['members'];
type Request = Parameters<Members['acknowledge']>[0];

const ACCEPT = 1;
const RELEASE = 2;
const REJECT = 3;

/** The share groups of a broker, with a planted bug in ShareAcknowledge. */
export function plantInShares(shares: Shares, bug: PortBug | undefined): Shares {
  const { members } = shares;
  const withAcknowledge = (acknowledge: Members['acknowledge']): Shares =>
    withMethods(shares, { members: withMethods(members, { acknowledge }) });
  switch (bug) {
    case 'failed share state writes are confirmed':
      return withAcknowledge(async (request) => {
        const response = await members.acknowledge(request);
        if (!response.ok) return response;
        const outcomes = response.value.outcomes.map((outcome) =>
          outcome.error.includes('COORDINATOR') ? { ...outcome, error: 'NONE' as const } : outcome,
        );
        return { ok: true, value: { ...response.value, outcomes } };
      });
    case 'a release counts as an accept':
      return withAcknowledge((request) => members.acknowledge(replaceType(request, { from: RELEASE, to: ACCEPT })));
    case 'a reject counts as a release':
      return withAcknowledge((request) => members.acknowledge(replaceType(request, { from: REJECT, to: RELEASE })));
    default:
      return shares;
  }
}

function replaceType(request: Request, { from, to }: { readonly from: number; readonly to: number }): Request {
  const acknowledgements = request.acknowledgements.map(({ batches, ...partition }) => ({
    ...partition,
    batches: batches.map((batch) => ({
      ...batch,
      acknowledgeTypes: batch.acknowledgeTypes.map((type) => (type === from ? to : type)),
    })),
  }));
  return { ...request, acknowledgements };
}
