import { createMetricsPage } from './metrics-page';
import { MetricRegistry } from './metric-registry';

describe('MetricRegistry', () => {
  let nowMs: number;
  let registry: MetricRegistry;
  beforeEach(() => {
    nowMs = 0;
    registry = new MetricRegistry(() => nowMs);
  });

  async function scraped(name: string): Promise<readonly string[]> {
    const { families } = await createMetricsPage(registry)();
    const text = families.join('\n');
    return text.split('\n').filter((line) => line.startsWith(name) || line.includes(` ${name} `));
  }

  /** Renders the metrics with these names, and counts the turns of the event loop that this takes. */
  async function renderCountingTurns(names: string[]) {
    const render = createMetricsPage(registry);
    await render(['unknown']);
    let turns = 0;
    let next = setImmediate(function countTurn() {
      turns += 1;
      next = setImmediate(countTurn);
    });
    const { families } = await render(names);
    clearImmediate(next);
    return { families, turns };
  }

  it('returns the same series for the same name and labels', async () => {
    registry.counter('requests_total', 'Requests.', { request: 'Produce' }).add(2);
    registry.counter('requests_total', 'Requests.', { request: 'Produce' }).add(3);
    registry.counter('requests_total', 'Requests.', { request: 'Fetch "all"' }).add(1);
    expect(await scraped('requests_total')).toEqual([
      '# HELP requests_total Requests.',
      '# TYPE requests_total counter',
      'requests_total{request="Produce"} 5',
      'requests_total{request="Fetch \\"all\\""} 1',
    ]);
  });

  it('reads gauges at each scrape and exports no series twice', async () => {
    let size = 1;
    registry.gauge('log_size', 'Bytes.', () => [
      { labels: { topic: 'a' }, value: size },
      { labels: { topic: 'b' }, value: 7 },
    ]);
    registry.gauge('log_size', 'Bytes.', () => [{ labels: { topic: 'b' }, value: 8 }]);
    expect(await scraped('log_size{')).toEqual(['log_size{topic="a"} 1', 'log_size{topic="b"} 8']);
    size = 2;
    expect(await scraped('log_size{topic="a"}')).toEqual(['log_size{topic="a"} 2']);
  });

  it('lets other work run while it renders a metric with a series per partition', async () => {
    const samples = Array.from({ length: 10_000 }, (_, partition) => ({
      labels: { partition: String(partition) },
      value: partition,
    }));
    registry.gauge('log_size', 'Bytes.', () => samples);
    const { families, turns } = await renderCountingTurns(['log_size']);
    const text = families.join('\n');
    expect(turns).toBeGreaterThanOrEqual(4);
    const lines = samples.map(({ value }) => `log_size{partition="${value}"} ${value}\n`);
    expect(text).toBe(`# HELP log_size Bytes.\n# TYPE log_size gauge\n${lines.join('')}`);
  });

  it('renders many small metrics in few turns of the event loop, because each turn of a busy broker is long', async () => {
    const names = Array.from({ length: 1_000 }, (_, index) => `small_${index}_total`);
    for (const name of names) registry.counter(name, 'Events.');
    const { families, turns } = await renderCountingTurns(names);
    expect(families).toHaveLength(names.length);
    expect(turns).toBeLessThan(names.length / 2);
  });

  it('needs no more turns of the event loop if the process waits for a core', async () => {
    const names = Array.from({ length: 20 }, (_, index) => `gauge_${index}`);
    const sleepWithoutCpu = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 11);
    for (const name of names) registry.gauge(name, 'Things.', () => sleepWithoutCpu().length);
    const { turns } = await renderCountingTurns(names);
    expect(turns).toBeLessThan(names.length / 2);
  });

  it('counts durations in cumulative buckets', async () => {
    const histogram = registry.histogram('call_seconds', 'Seconds.');
    for (const seconds of [0.0004, 0.003, 0.003, 60]) histogram.record(seconds);
    const lines = await scraped('call_seconds');
    expect(lines).toEqual(
      expect.arrayContaining([
        'call_seconds_bucket{le="0.0005"} 1',
        'call_seconds_bucket{le="0.005"} 3',
        'call_seconds_bucket{le="10"} 3',
        'call_seconds_bucket{le="+Inf"} 4',
        'call_seconds_count 4',
      ]),
    );
  });

  it('exports approximate quantiles of the last few minutes, and drops older values', async () => {
    const times = registry.quantiles('time_ms', 'Milliseconds.');
    for (let ms = 1; ms <= 1000; ms++) times.record(ms);
    const quantile = async (which: string) =>
      Number((await scraped(`time_ms{quantile="${which}"}`))[0]?.split(' ').at(-1));
    expect(await quantile('0.50')).toBeGreaterThan(400);
    expect(await quantile('0.50')).toBeLessThan(600);
    expect(await quantile('0.99')).toBeGreaterThan(790);
    for (let turn = 0; turn < 2; turn++) {
      nowMs += 200_000;
      await quantile('0.50');
    }
    times.record(3);
    expect(await quantile('0.99')).toBeLessThan(4);
    expect(await scraped('time_ms_count')).toEqual(['time_ms_count 1001']);
  });

  it('exports only the metrics requested by name', async () => {
    registry.counter('read_total', 'Reads.').add(1);
    registry.counter('written_total', 'Writes.').add(2);
    registry.gauge('expensive', 'Not requested.', () => {
      throw new Error('collected although not requested');
    });
    const { families } = await createMetricsPage(registry)(['written_total', 'unknown', 'read_total', 'read_total']);
    const text = families.join('\n');
    expect(
      text
        .split('\n')
        .filter((line) => /^[^#]/.test(line))
        .sort(),
    ).toEqual(['read_total 1', 'written_total 2']);
  });

  it('includes the process metrics', async () => {
    const { families, contentType } = await createMetricsPage(registry)();
    const text = families.join('\n');
    expect(contentType).toBe('text/plain; version=0.0.4; charset=utf-8');
    expect(text).toMatch(/^process_open_fds \d+$/m);
    expect(text).toMatch(/^nodejs_heap_size_total_bytes \d+$/m);
    expect(text).not.toContain('nodejs_eventloop_utilization');
  });
});

it('waits for the refresh of a metric only if the metric is requested', async () => {
  const registry = new MetricRegistry(() => 0);
  let value = 0;
  registry.gauge('other', 'Needs no refresh.', () => 7);
  registry.gauge('queried', 'Comes from another node.', () => value);
  registry.beforeScrape(['queried'], () =>
    new Promise<void>((resolve) => setImmediate(resolve)).then(() => void (value += 1)),
  );
  const render = createMetricsPage(registry);
  await render(['other']);
  expect((await render(['queried'])).families.join()).toContain('\nqueried 1\n');
});
