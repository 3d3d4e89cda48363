import { restartCommand } from './command-line';

describe('restartCommand', () => {
  const argv = ['node', 'main.js'];

  it('is the command line if tracing is not configured', () => {
    expect(restartCommand(argv, { HOME: '/root' })).toBe('node main.js');
  });

  it('repeats the tracing variables', () => {
    const environment = { OTEL_EXPORTER_OTLP_ENDPOINT: 'http://jaeger:4318', OTEL_SERVICE_NAME: 'a b' };
    expect(restartCommand(argv, environment)).toBe(
      "env OTEL_EXPORTER_OTLP_ENDPOINT=http://jaeger:4318 'OTEL_SERVICE_NAME=a b' node main.js",
    );
  });

  it('prints no credentials', () => {
    const environment = {
      OTEL_EXPORTER_OTLP_HEADERS: 'key=secret',
      OTEL_EXPORTER_OTLP_TRACES_HEADERS: 'key=secret',
      OTEL_EXPORTER_OTLP_ENDPOINT: 'https://user:secret@jaeger',
    };
    expect(restartCommand(argv, environment)).toBe('node main.js');
  });
});
