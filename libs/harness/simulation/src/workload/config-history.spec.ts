import type { ConfigRecord } from '@milena/metadata';
import { createWorld, type World } from '../world';
import { ConfigHistory } from './config-history';

const record = (value: string): ConfigRecord => {
  return { type: 'ConfigRecord', resourceType: 'TOPIC', resourceName: 't', name: 'retention.ms', value };
};

function verdict(report: (history: ConfigHistory) => void): World['violation'] {
  const world = createWorld(1);
  const history = new ConfigHistory(world);
  history.requested('1');
  report(history);
  return world.violation;
}

it('accepts a change that is committed before its acknowledgement, and one with an unknown outcome', () => {
  const acknowledged = (history: ConfigHistory): void => {
    history.committed([record('1'), record('7')]);
    history.ended('1', 'acknowledged');
  };
  const unknown = (history: ConfigHistory): void => {
    history.ended('1', 'unknown');
    history.committed([record('1')]);
  };
  expect([acknowledged, unknown].map(verdict)).toEqual([undefined, undefined]);
});

it('reports an acknowledgement before the commit, and a commit after a rejection', () => {
  expect(verdict((history) => history.ended('1', 'acknowledged'))).toMatchObject({ invariant: 'linearizability' });
  const undead = (history: ConfigHistory): void => {
    history.ended('1', 'nothing done');
    history.committed([record('1')]);
  };
  expect(verdict(undead)).toMatchObject({ invariant: 'linearizability' });
});
