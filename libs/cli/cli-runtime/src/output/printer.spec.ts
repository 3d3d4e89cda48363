import { dataText, tableText } from './printer';

interface TopicRow {
  readonly name: string;
  readonly partitions: number;
}

const rows: readonly TopicRow[] = [
  { name: 'quickstart-events', partitions: 3 },
  { name: 'a', partitions: 12 },
];

describe('the printer', () => {
  it('pads columns to their widest cell and leaves no trailing spaces', () => {
    const columns = [
      { heading: 'TOPIC', cell: (row: TopicRow) => row.name },
      { heading: 'PARTITIONS', cell: (row: TopicRow) => row.partitions },
    ];
    expect(tableText(rows, columns)).toBe(
      'TOPIC              PARTITIONS\nquickstart-events  3\na                  12\n',
    );
    expect(tableText([], columns)).toBe('TOPIC  PARTITIONS\n');
  });

  it('escapes control characters, so that a cell can neither control the terminal nor forge a row', () => {
    const columns = [{ heading: 'GROUP', cell: (id: string) => id }];
    expect(tableText(['a\x1b[2J\nb'], columns)).toBe('GROUP\na\\x1b[2J\\x0ab\n');
  });

  it('prints a list as one JSON text, as a line of JSON per item, or as YAML', async () => {
    expect(await dataText('json', rows)).toBe(`${JSON.stringify(rows)}\n`);
    expect(await dataText('ndjson', rows)).toBe(
      '{"name":"quickstart-events","partitions":3}\n{"name":"a","partitions":12}\n',
    );
    expect(await dataText('yaml', rows)).toBe(
      '- name: quickstart-events\n  partitions: 3\n- name: a\n  partitions: 12\n',
    );
    expect(await dataText('ndjson', { name: 'a' })).toBe('{"name":"a"}\n');
    expect(await dataText('ndjson', [])).toBe('');
  });

  it('writes repeated values in YAML without anchors', async () => {
    const replicas = [1, 2];
    expect(await dataText('yaml', { replicas, isr: replicas })).toBe('replicas:\n  - 1\n  - 2\nisr:\n  - 1\n  - 2\n');
  });
});
