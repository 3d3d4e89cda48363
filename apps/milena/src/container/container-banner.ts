import type { NodeConfig } from '@milena/config';
import { endpointText, isLoopbackHost, MILENA_VERSION } from '@milena/model';

/** Renders the addresses of the container's node when it is ready. */
export function containerBanner({ listeners, endpoints, dataDirs, nodeId }: NodeConfig, readyAfterMs: number): string {
  const { admin, registry } = endpoints;
  const places = [
    ...listeners.clients.map(({ advertised, securityProtocol }) => [
      isLoopbackHost(advertised.host) ? 'Kafka, from the host' : 'Kafka, from containers',
      `${endpointText(advertised)}${securityProtocol === 'PLAINTEXT' ? '' : ` (${securityProtocol})`}`,
    ]),
    ...(admin === undefined ? [] : [['web console', `http://localhost:${admin.http.port}/`]]),
    ...(admin === undefined ? [] : [['admin, gRPC', `localhost:${admin.grpc.port}`]]),
    ...(registry === undefined ? [] : [['schemas', `http://localhost:${registry.http.port}`]]),
    ['data', dataDirs.join(', ')],
  ];
  const hasSasl = listeners.clients.some(({ securityProtocol }) => securityProtocol.startsWith('SASL'));
  return `
Milena ${MILENA_VERSION} is ready after ${Math.round(readyAfterMs)} ms.
This image is for development and tests: it has no authentication${hasSasl ? ', except SASL for Kafka clients' : ''}.

${places.map(([name = '', place]) => `  ${name.padEnd(24)}${place}`).join('\n')}

The host reaches only the ports that are published, as with -p 9092:9092.
Testcontainers and other tools wait for these lines of Apache Kafka:
  Transitioning from RECOVERY to RUNNING. Kafka Server started
  [KafkaServer id=${nodeId}] started (kafka.server.KafkaServer)
`;
}
