// Four clients that produce and consume one record, or reject with the client's error. A `login` has `address`, `topic`
// and `ca`, and either `pem`, or a `mechanism` with `user` and `password` or with `token` and `tokenUrl`.
import { globSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { Kafka, logLevel, Partitioners, type KafkaConfig, type SASLOptions } from 'kafkajs';
import { mainClasses } from '../clients/kafka-tools.ts';
import { kafkaClassPath, python } from '../prerequisites.ts';
import { expect, run } from '../process.ts';
import { writeProperties } from '../properties.ts';

/** How a client reaches a broker and authenticates. `ca` and `pem` are paths. */
export interface Login {
  address: string;
  ca: string;
  pem?: string | undefined;
  mechanism?: string | undefined;
  user?: string | undefined;
  password?: string | undefined;
  token?: string | undefined;
  tokenUrl?: string | undefined;
}

export interface TopicLogin extends Login {
  topic: string;
}

const protocol = ({ mechanism }: Login) => ({
  'security.protocol': mechanism ? 'SASL_SSL' : 'SSL',
  ...(mechanism && { 'sasl.mechanism': mechanism }),
});

async function kcat(login: TopicLogin) {
  const { address, topic, ca, pem, user, password, tokenUrl } = login;
  const keys = {
    ...protocol(login),
    'ssl.ca.location': ca,
    'ssl.endpoint.identification.algorithm': 'https',
    ...(pem && { 'ssl.certificate.location': pem, 'ssl.key.location': pem }),
    ...(password && { 'sasl.username': user, 'sasl.password': password }),
    ...(tokenUrl && {
      'sasl.oauthbearer.method': 'oidc',
      'sasl.oauthbearer.token.endpoint.url': tokenUrl,
      'sasl.oauthbearer.client.id': user,
      'sasl.oauthbearer.client.secret': 'any',
      'sasl.oauthbearer.scope': 'any',
    }),
  };
  const args = ['-b', address, '-t', topic, ...Object.entries(keys).flatMap((each) => ['-X', each.join('=')])];
  // Debian's librdkafka cannot fetch OAuth tokens; the build in the confluent-kafka Python package can.
  const env = tokenUrl
    ? { LD_PRELOAD: globSync(join(python(), '../../lib/*/*/confluent_kafka.libs/librdkafka*'))[0] }
    : undefined;
  await run('kcat', [...args, '-P', '-X', 'message.timeout.ms=8000'], { input: 'kcat\n', env });
  expect(
    (await run('kcat', [...args, '-C', '-o', '-1', '-c', '1'], { env })).stdout === 'kcat\n',
    'kcat read something else',
  );
}

export function kafkajsClient(
  { address, ca, pem, mechanism, user: username, password, token }: Login,
  more: Partial<KafkaConfig> = {},
) {
  return new Kafka({
    brokers: [address],
    logLevel: logLevel.NOTHING,
    connectionTimeout: 10_000,
    retry: { retries: 2, initialRetryTime: 50 },
    ...more,
    ssl: { ca: readFileSync(ca), ...(pem && { key: readFileSync(pem), cert: readFileSync(pem) }) },
    // KafkaJS accepts a mechanism in either case and ignores the options of the others, but its types allow neither.
    ...(mechanism && {
      sasl: { mechanism, username, password, oauthBearerProvider: async () => ({ value: token }) } as SASLOptions,
    }),
  });
}

async function kafkajs(login: TopicLogin) {
  const { topic } = login;
  const producer = kafkajsClient(login).producer({ createPartitioner: Partitioners.DefaultPartitioner });
  // The client's own retries must outlast the creation of __consumer_offsets.
  const retry = { retries: 8 };
  const consumer = kafkajsClient(login, { retry }).consumer({
    groupId: `js-${Date.now()}`,
    maxWaitTimeInMs: 50,
    retry,
  });
  try {
    await producer.connect();
    const { baseOffset } = (await producer.send({ topic, messages: [{ value: 'kafkajs' }] }))[0]!;
    await consumer.subscribe({ topic, fromBeginning: true });
    await new Promise<undefined>((resolve, reject) => {
      consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || reject(payload.error));
      consumer
        .run({
          eachMessage: async ({ message }) => {
            if (message.offset === baseOffset) resolve(undefined);
          },
        })
        .catch(reject);
    });
  } finally {
    await Promise.all([producer.disconnect(), consumer.disconnect()]);
  }
}

/** One of Kafka's tools; gives what it has printed. */
export async function javaTool(login: Login, tool: keyof typeof mainClasses, words: string) {
  const { address, ca, pem, mechanism, user, password, tokenUrl } = login;
  const security = 'org.apache.kafka.common.security';
  const module = mechanism === 'PLAIN' ? 'plain.PlainLoginModule' : 'scram.ScramLoginModule';
  const file = join(dirname(ca), 'java.properties');
  writeProperties(file, {
    ...protocol(login),
    'ssl.truststore.type': 'PEM',
    'ssl.truststore.location': ca,
    ...(pem && { 'ssl.keystore.type': 'PEM', 'ssl.keystore.location': pem }),
    ...(password && {
      'sasl.jaas.config': `${security}.${module} required username="${user}" password="${password}";`,
    }),
    ...(tokenUrl && {
      'sasl.jaas.config': `${security}.oauthbearer.OAuthBearerLoginModule required clientId="${user}" clientSecret="any";`,
      'sasl.login.callback.handler.class': `${security}.oauthbearer.OAuthBearerLoginCallbackHandler`,
      'sasl.oauthbearer.token.endpoint.url': tokenUrl,
    }),
  });
  const options = [
    '-Xmx256m',
    '-XX:TieredStopAtLevel=1',
    `-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=${tokenUrl}`,
  ];
  const args = ['--bootstrap-server', address, '--command-config', file, ...words.split(' ')];
  return (await run('java', [...options, '-cp', kafkaClassPath(), mainClasses[tool], ...args])).stdout;
}

export const kafkaClients = {
  kcat,
  kafkajs,
  Java: (login: TopicLogin) =>
    javaTool(login, 'kafka-e2e-latency', `--topic ${login.topic} --num-records 1 --producer-acks all --record-size 8`),
  aiokafka: (login: TopicLogin) => run(python(), [join(import.meta.dirname, 'round_trip.py'), JSON.stringify(login)]),
};
