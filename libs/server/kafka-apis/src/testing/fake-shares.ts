import type { BrokerShares } from '@milena/share-coordinator';

/** Fake share group components. Methods that the spec has not scripted throw. */
export function fakeShares(scripted: Partial<BrokerShares> = {}): BrokerShares {
  const unscripted = (name: string) => (): never => {
    throw new Error(`the spec has no response for shares.${name}`);
  };
  const keeper = {
    initialize: unscripted('states.initialize'),
    read: unscripted('states.read'),
    write: unscripted('states.write'),
    delete: unscripted('states.delete'),
  };
  return {
    groups: { heartbeat: unscripted('groups.heartbeat'), deleteGroups: unscripted('groups.deleteGroups') },
    offsets: {
      describe: unscripted('offsets.describe'),
      alter: unscripted('offsets.alter'),
      deleteOffsets: unscripted('offsets.forget'),
    },
    members: { fetch: unscripted('members.fetch'), acknowledge: unscripted('members.acknowledge') },
    states: { locate: unscripted('states.locate'), here: keeper, anywhere: keeper },
    ...scripted,
  };
}
