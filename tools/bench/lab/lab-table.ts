import type { Column } from '@milena/cli-runtime';
import type { Measurement } from './measurement.ts';

export const LAB_COLUMNS: readonly Column<Measurement>[] = [
  { heading: 'EXPERIMENT', cell: ({ experiment }) => experiment },
  { heading: 'PARTITIONS', cell: ({ partitions }) => partitions },
  { heading: 'MODE', cell: ({ mode }) => mode },
  { heading: 'NEW CONTROLLER', cell: ({ controllerMs }) => (controllerMs === undefined ? '-' : seconds(controllerMs)) },
  { heading: 'ALL LED', cell: ({ completeMs }) => seconds(completeMs) },
  { heading: 'DISAGREE', cell: ({ disagreementMs }) => seconds(disagreementMs) },
  { heading: 'REQUESTS', cell: ({ requests }) => requests },
  { heading: 'ZNODES', cell: ({ znodes }) => znodes },
];

function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(2)} s`;
}

/**
 * Sorts results so that the two modes are adjacent: by experiment, size and mode. Experiments and modes keep the order
 * of their first appearance.
 */
export function sideBySide(measured: readonly Measurement[]): readonly Measurement[] {
  const order = (key: 'experiment' | 'mode') => [...new Set(measured.map((each) => each[key]))] as readonly string[];
  const experiments = order('experiment');
  const modes = order('mode');
  return [...measured].sort(
    (left, right) =>
      experiments.indexOf(left.experiment) - experiments.indexOf(right.experiment) ||
      left.partitions - right.partitions ||
      modes.indexOf(left.mode) - modes.indexOf(right.mode),
  );
}
