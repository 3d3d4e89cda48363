import type { ProcessRole } from '@milena/model';
import { banner } from './banner';
import type { DevProcess } from './dev-cluster';
import { readyLine } from './ready-line';

function processOf(role: ProcessRole, id: number, listeners: Readonly<Record<string, string>>): DevProcess {
  const node = { role, id, dir: '/data', configFile: '/data/x.properties', listeners };
  return { ...node, pid: 42, argv: ['node', 'main.js'], cwd: '/' } as unknown as DevProcess;
}

const PROCESSES = [
  processOf('controller', 101, { CONTROLLER: '127.0.0.1:9093', monitor: '127.0.0.1:9405' }),
  processOf('broker', 1, { PLAINTEXT: '127.0.0.1:9092', INTERNAL: '127.0.0.1:9094', monitor: '127.0.0.1:9404' }),
  processOf('broker', 2, { PLAINTEXT: '127.0.0.1:9192', INTERNAL: '127.0.0.1:9194', monitor: '127.0.0.1:9504' }),
  processOf('gateway', 201, { GRPC: '127.0.0.1:9644', HTTP: '127.0.0.1:8080', monitor: '127.0.0.1:9406' }),
  processOf('zookeeper', 301, { ZOOKEEPER: '127.0.0.1:2181', GRPC: '127.0.0.1:9095', monitor: '127.0.0.1:9407' }),
  processOf('registry', 401, { HTTP: '127.0.0.1:8081', GRPC: '127.0.0.1:9645', monitor: '127.0.0.1:9408' }),
];
const FACTS = {
  data: '/data',
  milena: 'milena',
  readyAfterMs: 499.6,
  demo: false,
  tiered: false,
  developmentDefaults: true,
  isOpen: false,
};

describe('the ready line', () => {
  it('lists the address of each protocol and the monitor address of each process', () => {
    const line = readyLine(PROCESSES);
    expect(line.endsWith('}\n')).toBe(true);
    expect(JSON.parse(line)).toMatchObject({
      ready: true,
      bootstrap: '127.0.0.1:9092,127.0.0.1:9192',
      admin: '127.0.0.1:9644',
      http: '127.0.0.1:8080',
      zookeeper: '127.0.0.1:2181',
      registry: '127.0.0.1:8081',
      processes: [9405, 9404, 9504, 9406, 9407, 9408].map((port) => ({
        pid: 42,
        listeners: { monitor: `127.0.0.1:${port}` },
      })),
    });
  });
});

describe('the banner', () => {
  it('suggests commands that always name the broker, so that a profile cannot redirect them', () => {
    const text = banner(PROCESSES, FACTS);
    expect(text).toContain('ready after 500 ms');
    expect(text).toContain('\n  web console   http://127.0.0.1:8080/\n');
    expect(text).toContain('\n  schemas       http://127.0.0.1:8081\n');
    expect(text).toContain('\n  milena topic create quickstart-events --partitions 3 -b 127.0.0.1:9092\n');
    expect(text.match(/milena [a-z].*/g)?.filter((line) => !line.endsWith(' -b 127.0.0.1:9092'))).toEqual([]);
    expect(text).toContain('\n  grpcurl -plaintext 127.0.0.1:9644 list\n');
    expect(text).toContain('\n  zkCli.sh -server 127.0.0.1:2181 ls /brokers/ids\n');
    expect(text).toContain(' http://127.0.0.1:8080/milena.admin.v1.TopicService/ListTopics\n');
    const elsewhere = [processOf('broker', 1, { PLAINTEXT: '127.0.0.1:1234' }), ...PROCESSES.slice(3)];
    expect(banner(elsewhere, FACTS)).toContain('--partitions 3 -b 127.0.0.1:1234\n');
  });

  it('omits services that are not running, and describes the demo', () => {
    const plain = banner(PROCESSES.slice(0, 3), FACTS);
    for (const word of ['grpcurl', 'zkCli', 'curl', 'demo', 'console', 'tiered', 'object store'])
      expect(plain).not.toContain(word);
    expect(banner(PROCESSES, { ...FACTS, demo: true })).toContain(
      'demo-analytics (lags on purpose); stops with the cluster',
    );
  });
});
