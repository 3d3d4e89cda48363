import { parseInstructions } from './instructions.ts';

// The lines with counts follow the section "CSV FORMAT" of perf-stat(1). They are not recordings.
describe('parseInstructions', () => {
  it.each([
    ['a count', '5214785,,instructions,1021412,100.00,,\n', 5_214_785],
    ['a count of user mode only', '912,,instructions:u,1021412,100.00,0.81,insn per cycle\n', 912],
    ['two kinds of cores', '70,,cpu_atom/instructions/,10,40.00,,\n500,,cpu_core/instructions/u,15,60.00,,\n', 570],
    [
      'an unused kind of core',
      '<not counted>,,cpu_atom/instructions/,0,0.00,,\n5,,cpu_core/instructions/,1,100.00,,\n',
      5,
    ],
    ['a machine without the counter', '<not supported>,,instructions,0,100.00,,\n', undefined],
    ['a counter that never advances', '0,,instructions,1021412,100.00,,\n', undefined],
    ['another event', '77,,cycles,1021412,100.00,,\n', undefined],
    [
      'a missing permission',
      'Error:\nAccess to performance monitoring and observability operations is limited.\n',
      undefined,
    ],
  ])('%s', (_, output, expected) => {
    expect(parseInstructions(output)).toBe(expected);
  });
});
