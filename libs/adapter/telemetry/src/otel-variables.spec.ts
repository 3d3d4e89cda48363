import { otelVariables } from './otel-variables';

const ENDPOINT = { OTEL_EXPORTER_OTLP_ENDPOINT: 'http://collector:4318' };

describe('otelVariables', () => {
  it.each([
    ['nothing is set', {}],
    ['a variable is empty', { OTEL_EXPORTER_OTLP_ENDPOINT: '' }],
    ['no exporter is wanted', { ...ENDPOINT, OTEL_TRACES_EXPORTER: 'none' }],
    ['the SDK is disabled', { ...ENDPOINT, OTEL_SDK_DISABLED: 'true' }],
    ['only other things are set', { OTEL_SERVICE_NAME: 'broker', OTEL_TRACES_SAMPLER: 'always_on' }],
  ])('disables tracing when %s', (_, environment) => expect(otelVariables(environment)).toBeUndefined());

  it("uses the specification's defaults", () => {
    expect(otelVariables(ENDPOINT)).toEqual({
      exporter: { protocol: 'http/protobuf', url: 'http://collector:4318/v1/traces', tlsFiles: {} },
      sampling: { followsParent: true, ratio: 1 },
      batching: {},
      spanLimits: {},
      problems: [],
    });
    expect(otelVariables({ OTEL_TRACES_EXPORTER: 'otlp' })).toBeDefined();
  });

  it('prefers the variables that are specific to traces', () => {
    const environment = { ...ENDPOINT, OTEL_EXPORTER_OTLP_PROTOCOL: 'http/json' };
    expect(otelVariables(environment)?.exporter?.protocol).toBe('http/json');
    expect(otelVariables({ ...environment, OTEL_EXPORTER_OTLP_TRACES_PROTOCOL: 'grpc' })?.exporter?.protocol).toBe(
      'grpc',
    );
  });

  it.each([
    ['always_off', undefined, { followsParent: false, ratio: 0 }],
    ['parentbased_always_off', undefined, { followsParent: true, ratio: 0 }],
    ['traceidratio', '0.25', { followsParent: false, ratio: 0.25 }],
    ['parentbased_traceidratio', undefined, { followsParent: true, ratio: 1 }],
  ])('samples %s with %s', (sampler, argument, expected) => {
    const environment = { ...ENDPOINT, OTEL_TRACES_SAMPLER: sampler, OTEL_TRACES_SAMPLER_ARG: argument };
    expect(otelVariables(environment)?.sampling).toEqual(expected);
  });

  it('warns about invalid values and ignores them', () => {
    const found = otelVariables({
      ...ENDPOINT,
      OTEL_TRACES_EXPORTER: 'zipkin',
      OTEL_EXPORTER_OTLP_PROTOCOL: 'smoke',
      OTEL_TRACES_SAMPLER: 'jaeger_remote',
      OTEL_BSP_SCHEDULE_DELAY: 'soon',
      OTEL_BSP_MAX_QUEUE_SIZE: '100',
    });
    expect(found?.problems).toEqual([
      'OTEL_TRACES_EXPORTER: zipkin is not one of otlp, none',
      'OTEL_EXPORTER_OTLP_PROTOCOL: smoke is not one of grpc, http/protobuf, http/json',
      expect.stringMatching(/^OTEL_TRACES_SAMPLER: jaeger_remote is not one of always_on, /),
      'OTEL_BSP_SCHEDULE_DELAY: soon is not an integer from 0 to 2147483647',
    ]);
    expect(found).toMatchObject({ exporter: { protocol: 'http/protobuf' }, batching: { maxQueueSize: 100 } });
  });

  /** Reads variables whose names lack `OTEL_`, and in which `*` stands for `EXPORTER_OTLP_`. */
  function read(variables: Readonly<Record<string, string>>) {
    const named = Object.entries(variables).map(([name, text]) => [
      `OTEL_${name.replace('*', 'EXPORTER_OTLP_')}`,
      text,
    ]);
    return otelVariables({ ...ENDPOINT, ...Object.fromEntries(named) });
  }

  it.each([
    [{ '*ENDPOINT': ' https://host/base/ ' }, { exporter: { url: 'https://host/base/v1/traces' } }],
    [{ '*ENDPOINT': 'http://host/base?key=1' }, { exporter: { url: 'http://host/base/v1/traces?key=1' } }],
    [{ '*TRACES_ENDPOINT': 'http://host:1' }, { exporter: { url: 'http://host:1/' } }],
    [{ '*ENDPOINT': '', TRACES_EXPORTER: 'OTLP' }, { exporter: { url: 'http://localhost:4318/v1/traces' } }],
    [{ '*ENDPOINT': '', TRACES_EXPORTER: 'otlp', '*PROTOCOL': 'GRPC' }, { exporter: { url: 'http://localhost:4317' } }],
    [{ '*ENDPOINT': '127.0.0.1:14317', '*PROTOCOL': 'grpc' }, { exporter: { url: '127.0.0.1:14317' } }],
    [{ '*ENDPOINT': 'dns:///host:1', '*PROTOCOL': 'grpc' }, { exporter: { url: 'host:1' } }],
    [{ '*ENDPOINT': 'HTTP://host:1', '*PROTOCOL': 'grpc' }, { exporter: { url: 'http://host:1' } }],
    [{ '*ENDPOINT': 'unix:///run/otel', '*PROTOCOL': 'grpc' }, { exporter: { url: 'unix:///run/otel' } }],
    [{ '*COMPRESSION': 'none', '*TRACES_COMPRESSION': 'GZIP' }, { exporter: { compression: 'gzip' } }],
    [{ '*TIMEOUT': '0' }, { exporter: { timeoutMillis: 2 ** 31 - 1 } }],
    [{ '*TIMEOUT': '0', '*TRACES_TIMEOUT': '5' }, { exporter: { timeoutMillis: 5 } }],
    [{ '*CERTIFICATE': 'a', '*TRACES_CERTIFICATE': 'b' }, { exporter: { tlsFiles: { CERTIFICATE: { path: 'b' } } } }],
    [{ '*HEADERS': 'a=Basic%20b==, c=d,', '*INSECURE': 'TRUE', SDK_DISABLED: 'False' }, {}],
    [{ RESOURCE_ATTRIBUTES: 'a=b%2Cc, d=', PROPAGATORS: 'baggage, TraceContext' }, {}],
    [{ TRACES_SAMPLER: 'ALWAYS_OFF' }, { sampling: { ratio: 0 } }],
    [{ BSP_SCHEDULE_DELAY: '0' }, { batching: { scheduledDelayMillis: 0 } }],
    [{ BSP_EXPORT_TIMEOUT: '0' }, { batching: { exportTimeoutMillis: 2 ** 31 - 1 } }],
    [{ ATTRIBUTE_VALUE_LENGTH_LIMIT: '9' }, { spanLimits: { attributeValueLengthLimit: 9 } }],
    [
      { ATTRIBUTE_COUNT_LIMIT: '9', SPAN_ATTRIBUTE_COUNT_LIMIT: '0' },
      { spanLimits: { attributeCountLimit: 0, attributePerEventCountLimit: 9, attributePerLinkCountLimit: 9 } },
    ],
    [
      { SPAN_EVENT_COUNT_LIMIT: '1', SPAN_LINK_COUNT_LIMIT: '2' },
      { spanLimits: { eventCountLimit: 1, linkCountLimit: 2 } },
    ],
  ])('reads %j as the specification says', (variables, expected) => {
    expect(read(variables)).toMatchObject({ ...expected, problems: [] });
  });

  it.each([
    ['*ENDPOINT', '127.0.0.1:14318', 'http/protobuf'],
    ['*ENDPOINT', 'collector:4318', 'http/json'],
    ['*TRACES_ENDPOINT', 'grpc://collector:4317', 'http/protobuf'],
    ['*TRACES_ENDPOINT', '"http://collector:4318"', 'http/protobuf'],
    ['*ENDPOINT', 'tcp://collector:4317', 'grpc'],
    ['*ENDPOINT', 'not a url', 'grpc'],
  ])('exports nowhere if %s is %s for %s', (name, text, protocol) => {
    expect(read({ [name]: text, '*PROTOCOL': protocol })).toMatchObject({
      exporter: undefined,
      problems: [expect.stringMatching(`^OTEL_${name.replace('*', 'EXPORTER_OTLP_')} .*http://.*tracing is disabled`)],
    });
  });

  it.each([
    ['SDK_DISABLED', '1'],
    ['*INSECURE', 'yes'],
    ['*TRACES_PROTOCOL', 'http'],
    ['*COMPRESSION', 'zstd'],
    ['*TIMEOUT', '10s'],
    ['*HEADERS', 'authorization: secret'],
    ['*TRACES_HEADERS', 'key=secret%'],
    ['RESOURCE_ATTRIBUTES', 'a=b,c'],
    ['RESOURCE_ATTRIBUTES', 'a=b=c'],
    ['PROPAGATORS', 'b3'],
    ['CONFIG_FILE', 'otel.yaml'],
    ['BSP_SCHEDULE_DELAY', '2147483648'],
    ['BSP_EXPORT_TIMEOUT', '-1'],
    ['BSP_MAX_QUEUE_SIZE', '0'],
    ['BSP_MAX_EXPORT_BATCH_SIZE', '2049'],
    ['SPAN_LINK_COUNT_LIMIT', '1.5'],
  ])('warns about %s=%s, and ignores it', (name, text) => {
    const problem = expect.stringMatching(`^OTEL_${name.replace('*', 'EXPORTER_OTLP_')}\\b(?!.*secret)`);
    expect(read({ [name]: text })).toEqual({ ...read({}), problems: [problem] });
  });
});
