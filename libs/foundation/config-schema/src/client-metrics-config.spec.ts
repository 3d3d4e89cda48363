import { validateClientMetricsConfig } from './client-metrics-config';

describe('client metrics subscription configs', () => {
  it.each([
    ['interval.ms', '100', undefined],
    ['interval.ms', '99', 'INVALID_REQUEST'],
    ['interval.ms', '3600001', 'INVALID_REQUEST'],
    ['interval.ms', 'x', 'INVALID_CONFIG'],
    ['metrics', 'org.apache.kafka.producer., org.apache.kafka.consumer.', undefined],
    ['match', '', undefined],
    ['match', 'client_id=a.*,client_source_port=12', undefined],
    ['match', 'client_id=[', 'INVALID_CONFIG'],
    ['match', 'client_id=a,client_software_name=b=c', 'INVALID_CONFIG'],
    ['match', 'colour=blue', 'INVALID_CONFIG'],
    ['no.such.key', '1', 'INVALID_REQUEST'],
  ])('validates %s=%j as Kafka does', (key, text, code) => {
    const checked = validateClientMetricsConfig([[key, text]]);
    expect(checked.ok ? undefined : checked.error.code).toBe(code);
  });
});
