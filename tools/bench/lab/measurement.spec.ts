import { tableText } from '@milena/cli-runtime';
import { agreement, medians } from './measurement.ts';
import { LAB_COLUMNS, sideBySide } from './lab-table.ts';

describe('lab measurements', () => {
  it('complete with the last broker, and count disagreement from the first broker', () => {
    expect(agreement([120, 80, 300])).toEqual({ completeMs: 300, disagreementMs: 220 });
    expect(agreement([75])).toEqual({ completeMs: 75, disagreementMs: 0 });
  });

  it('are medians of each field, and include the controller time if there was an election', () => {
    const round = { completeMs: 10, disagreementMs: 1, requests: 4, znodes: 0 };
    expect(medians([round, { ...round, completeMs: 500 }, { ...round, completeMs: 12, requests: 9 }])).toEqual({
      ...round,
      completeMs: 12,
    });
    expect(
      medians([
        { ...round, controllerMs: 7 },
        { ...round, controllerMs: 10, requests: 7 },
      ]),
    ).toEqual({
      ...round,
      controllerMs: 9,
      requests: 6,
    });
  });

  it('are sorted so that both modes of an experiment and size are adjacent', () => {
    const row = { completeMs: 1234, disagreementMs: 56, requests: 3, znodes: 2003 };
    const rows = sideBySide([
      { ...row, experiment: 'controller-dies', mode: 'zookeeper', partitions: 100, controllerMs: 900 },
      { ...row, experiment: 'controller-dies', mode: 'zookeeper', partitions: 1000, controllerMs: 900 },
      { ...row, experiment: 'controller-dies', mode: 'kraft', partitions: 100, znodes: 0 },
      { ...row, experiment: 'controller-dies', mode: 'kraft', partitions: 1000, znodes: 0 },
    ]);
    expect(tableText(rows, LAB_COLUMNS).trimEnd().split('\n')).toEqual([
      'EXPERIMENT       PARTITIONS  MODE       NEW CONTROLLER  ALL LED  DISAGREE  REQUESTS  ZNODES',
      'controller-dies  100         zookeeper  0.90 s          1.23 s   0.06 s    3         2003',
      'controller-dies  100         kraft      -               1.23 s   0.06 s    3         0',
      'controller-dies  1000        zookeeper  0.90 s          1.23 s   0.06 s    3         2003',
      'controller-dies  1000        kraft      -               1.23 s   0.06 s    3         0',
    ]);
  });
});
