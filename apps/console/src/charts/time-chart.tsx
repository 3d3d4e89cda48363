import { useEffect, useEffectEvent, useRef, type ReactNode } from 'react';
import uPlot from 'uplot';
import { formatZone } from '../format/time';
import 'uplot/dist/uPlot.min.css';
import './time-chart.css';

/** A canvas does not follow the theme, so these colours are legible on both backgrounds. */
const LINE_COLORS = ['#6366f1', '#0d9f8f', '#d97706', '#db2777', '#0284c7', '#65a30d'];
const AXIS = { stroke: '#7b8394', font: '11px Inter, system-ui, sans-serif', ticks: { show: false } };
const GRID = { stroke: '#8088992b', width: 1 };
const HEIGHT_PX = 180;
const SPAN_SECONDS_MIN = 60;
const POWERS_OF_TWO = Array.from({ length: 50 }, (_, exponent) => 2 ** exponent);
const clock = new Intl.DateTimeFormat('en-GB', { timeStyle: 'medium' });

interface TimeChartProps {
  /** The accessible name of the chart. */
  readonly label: string;
  /** The times of the samples in ascending order, in epoch milliseconds. */
  readonly timesMs: readonly number[];
  /** The samples of each line, by its name. Null leaves a gap. */
  readonly series: Readonly<Record<string, readonly (number | null)[]>>;
  readonly format: (value: number) => string;
  /** Whether the values are bytes. The ticks are then round in binary units. */
  readonly isBinary?: boolean;
}

/** A line chart over time. The legend shows the values under the pointer, or else the latest ones. */
export function TimeChart({ label, timesMs, series, ...axis }: TimeChartProps): ReactNode {
  const container = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot>(undefined);
  const createPlot = useEffectEvent(
    (parent: HTMLElement) => new uPlot(plotOptions(Object.keys(series), axis, parent.clientWidth), [], parent),
  );
  useEffect(() => {
    const parent = container.current;
    if (parent === null) return undefined;
    const created = createPlot(parent);
    plot.current = created;
    const observer = new ResizeObserver(() => created.setSize({ width: parent.clientWidth, height: HEIGHT_PX }));
    observer.observe(parent);
    return () => {
      observer.disconnect();
      created.destroy();
    };
  }, [Object.keys(series).join('\n')]);
  useEffect(() => {
    plot.current?.setData([timesMs.map((ms) => ms / 1_000), ...Object.values(series).map((values) => [...values])]);
  });
  return <div className="time-chart" role="group" aria-label={label} ref={container} />;
}

function plotOptions(
  names: readonly string[],
  { format, isBinary }: Pick<TimeChartProps, 'format' | 'isBinary'>,
  width: number,
): uPlot.Options {
  const shown =
    (toText: (value: number) => string): uPlot.Series.Value =>
    (plot, _value, line, index) => {
      const value = plot.data[line]?.[index ?? (plot.data[0]?.length ?? 0) - 1];
      return value === null || value === undefined ? '–' : toText(value);
    };
  const time = (seconds: number): string => clock.format(seconds * 1_000);
  return {
    width,
    height: HEIGHT_PX,
    padding: [10, 24, 0, 0],
    cursor: { y: false, drag: { x: false } },
    scales: {
      x: { range: timeRange },
      y: { range: (_plot, _min, max) => [0, Math.max(1, max * 1.15)] },
    },
    axes: [
      { ...AXIS, grid: { show: false }, size: 28, space: 64, values: (_plot, ticks) => ticks.map(time) },
      {
        ...AXIS,
        grid: GRID,
        size: 78,
        space: 30,
        ...(isBinary && { incrs: POWERS_OF_TWO }),
        values: (_plot, ticks) => ticks.map((tick) => format(tick)),
      },
    ],
    series: [
      { label: 'Time', value: shown((seconds) => `${time(seconds)} ${formatZone(seconds * 1_000)}`) },
      ...names.map((name, index) => {
        const color = LINE_COLORS[index % LINE_COLORS.length] ?? '';
        return {
          label: name,
          stroke: color,
          fill: `${color}14`,
          width: 1.75,
          points: { show: ({ data }: uPlot) => data.at(0)?.length === 1 },
          value: shown(format),
        };
      }),
    ],
  };
}

/** The range of the time axis. It reads the data, because uPlot widens the range of a single sample to years. */
function timeRange(plot: uPlot): uPlot.Range.MinMax {
  // A new plot has no series yet.
  const times = plot.data.at(0) ?? [];
  const last = times[times.length - 1] ?? Date.now() / 1_000;
  return [Math.min(times[0] ?? last, last - SPAN_SECONDS_MIN), last];
}
