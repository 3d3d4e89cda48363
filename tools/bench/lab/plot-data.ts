import type { Experiment, LabMode } from './lab-options.ts';
import type { Measurement } from './measurement.ts';

/** One line of a chart panel: seconds by number of partitions. */
export interface PlotLine {
  readonly mode: LabMode;
  /**
   * The event that the line measures: every broker reports leaders for all partitions, or (earlier) a new controller is
   * active.
   */
  readonly until: 'led' | 'controller';
  readonly points: readonly { readonly partitions: number; readonly seconds: number }[];
}

/** The chart panel of one experiment. */
export interface PlotPanel {
  readonly experiment: Experiment;
  readonly lines: readonly PlotLine[];
}

/** Groups results into one panel per experiment, with one or two lines per mode, in the order of the rows. */
export function plotPanels(rows: readonly Measurement[]): readonly PlotPanel[] {
  const modes = [...new Set(rows.map(({ mode }) => mode))];
  return [...new Set(rows.map(({ experiment }) => experiment))].map((experiment) => ({
    experiment,
    lines: modes.flatMap((mode) => {
      const own = rows.filter((row) => row.experiment === experiment && row.mode === mode);
      return [
        ...lineOf(mode, 'led', own, ({ completeMs }) => completeMs),
        ...lineOf(mode, 'controller', own, ({ controllerMs }) => controllerMs),
      ];
    }),
  }));
}

function lineOf(
  mode: LabMode,
  until: PlotLine['until'],
  rows: readonly Measurement[],
  value: (row: Measurement) => number | undefined,
): readonly PlotLine[] {
  const points = rows.flatMap((row) => {
    const ms = value(row);
    return ms === undefined ? [] : [{ partitions: row.partitions, seconds: ms / 1000 }];
  });
  return points.length === 0 ? [] : [{ mode, until, points }];
}
