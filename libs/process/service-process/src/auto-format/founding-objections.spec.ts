import { FoundingObjections } from './founding-objections';

const LISTEN_MS = 4_000;

describe('an empty controller', () => {
  it('agrees to found a cluster only after it has listened for an existing one', () => {
    const objections = new FoundingObjections({ brokerIds: [], listenMs: LISTEN_MS });
    expect(objections.objection(LISTEN_MS - 1)).toContain('listening');
    expect(objections.objection(LISTEN_MS)).toBeUndefined();
  });

  it('waits for one empty broker if none is listed, because the brokers of an existing cluster may all be down', () => {
    const objections = new FoundingObjections({ brokerIds: undefined, listenMs: LISTEN_MS });
    expect(objections.objection(Infinity)).toContain('from any broker');
    objections.brokerIsUnformatted(7);
    expect(objections.objection(Infinity)).toBeUndefined();
  });

  it('waits for every listed broker, however long that takes', () => {
    const objections = new FoundingObjections({ brokerIds: [1, 2, 3], listenMs: LISTEN_MS });
    for (const id of [2, 4]) objections.brokerIsUnformatted(id);
    expect(objections.objection(Infinity)).toContain('brokers 1, 3');
    for (const id of [1, 3]) objections.brokerIsUnformatted(id);
    expect(objections.objection(Infinity)).toBeUndefined();
  });

  it('never agrees once a formatted node has fetched from it', () => {
    const objections = new FoundingObjections({ brokerIds: [1], listenMs: LISTEN_MS });
    objections.fetchReceived(2, 'X');
    objections.brokerIsUnformatted(1);
    expect(objections.objection(Infinity)).toContain('node 2 has the metadata of cluster X');
  });
});
