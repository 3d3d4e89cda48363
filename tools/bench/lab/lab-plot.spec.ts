import { labPlot } from './lab-plot.ts';
import type { Measurement } from './measurement.ts';
import { plotPanels } from './plot-data.ts';

const measured = (more: Partial<Measurement>): Measurement => ({
  experiment: 'controller-dies',
  mode: 'zookeeper',
  partitions: 100,
  completeMs: 19_000,
  disagreementMs: 10,
  requests: 5,
  znodes: 7,
  ...more,
});

const ROWS = [
  measured({ controllerMs: 18_000 }),
  measured({ mode: 'kraft', controllerMs: 200, completeMs: 250 }),
  measured({ partitions: 50_000, controllerMs: 18_500, completeMs: 30_000 }),
  measured({ mode: 'kraft', partitions: 50_000, controllerMs: 400, completeMs: 1_500 }),
  measured({ experiment: 'topic-created', completeMs: 900 }),
];

describe('the lab chart', () => {
  it('has a panel per experiment, and a line per mode and measured event', () => {
    const [killed, created] = plotPanels(ROWS);
    expect(killed?.lines.map(({ mode, until }) => `${mode} ${until}`)).toEqual([
      'zookeeper led',
      'zookeeper controller',
      'kraft led',
      'kraft controller',
    ]);
    expect(killed?.lines[2]?.points).toEqual([
      { partitions: 100, seconds: 0.25 },
      { partitions: 50_000, seconds: 1.5 },
    ]);
    expect(created?.lines).toEqual([{ mode: 'zookeeper', until: 'led', points: [{ partitions: 100, seconds: 0.9 }] }]);
  });

  it('draws longer times higher and stays within the image, for one cluster size or several', () => {
    const svg = labPlot(ROWS);
    const heights = [...svg.matchAll(/<circle class="zookeeper" cx="([\d.]+)" cy="([\d.]+)"/g)].map(([, , y]) =>
      Number(y),
    );
    expect(heights).toHaveLength(3);
    const [small = 0, large = 0, alone = 0] = heights;
    expect(large).toBeLessThan(small);
    for (const height of [small, large, alone]) expect(height > 0 && height < 330).toBe(true);
    expect(svg).toContain('>50,000</text>');
    expect(svg).not.toContain('NaN');
  });
});
