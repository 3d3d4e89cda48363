import type { KeyTable } from '../key-definition';

/** Configs for the listeners of Milena's own services: admin gateway, ZooKeeper shim and monitoring. */
export const SERVICE_KEYS = {
  'admin.listeners': {
    type: 'list',
    default: 'GRPC://localhost:9644,HTTP://localhost:8080',
    scope: 'gateway',
    update: 'read-only',
    doc: 'Listeners of the admin gateway, as NAME://host:port. GRPC serves the admin API. HTTP serves the same API as JSON, and /metrics, /healthz and /readyz.',
    differs: 'Not a Kafka config.',
  },
  'tracing.requests.per.second': {
    type: 'int',
    default: '1',
    min: 0,
    scope: 'all',
    update: 'read-only',
    doc: 'Maximum number of traces per second that a node starts for each frequent operation, with bursts of ten times as many. The limit applies separately to Produce and each other frequent Kafka API, to each kind of ZooKeeper write, and to transactions, group rebalances and ISR changes. 0 traces none of them. Elections, admin changes, and the start, failure and shutdown of brokers are not limited. Has no effect unless OTEL_* variables enable tracing.',
    differs: 'Not a Kafka config.',
  },
  'tracing.consumer.fetch.enable': {
    type: 'boolean',
    default: 'false',
    scope: 'broker',
    update: 'read-only',
    doc: 'Whether a Fetch request of a consumer starts a trace if it returns records, within the limit of tracing.requests.per.second. Has no effect unless OTEL_* variables enable tracing.',
    differs: 'Not a Kafka config.',
  },
  'http.allowed.hosts': {
    type: 'list',
    default: '',
    form: { pattern: /^(\*|([\w.-]+(,[\w.-]+)*)?)$/, text: 'host names without ports, separated by commas, or *' },
    scope: 'all',
    update: 'read-only',
    doc: "Host names that clients may use to reach a gateway or monitoring listener that has no authentication; `*` allows all. IP addresses, localhost and the hosts of the node's listeners are always allowed. Protects against DNS rebinding.",
    differs: 'Not a Kafka config.',
  },
  'zookeeper.listeners': {
    type: 'list',
    default: 'ZOOKEEPER://localhost:2181,GRPC://localhost:9095',
    scope: 'zookeeper',
    update: 'read-only',
    doc: 'Listeners of the ZooKeeper shim, as NAME://host:port. ZOOKEEPER serves ZooKeeper clients (clientPort), the optional ZOOKEEPER_SECURE serves them with TLS (secureClientPort), and GRPC serves health checks.',
    differs: 'Not a Kafka config.',
  },
  'monitor.listeners': {
    type: 'list',
    default: 'HTTP://localhost:9404',
    scope: 'all',
    update: 'read-only',
    doc: 'Monitoring listener, as HTTP://host:port, which serves /metrics, /healthz, /readyz and /restart-check. Empty disables it. The default listener is skipped if its port is in use (with a warning), or if a gateway in the same process serves these paths.',
    differs: 'Not a Kafka config. It replaces JMX.',
  },
} as const satisfies KeyTable;
