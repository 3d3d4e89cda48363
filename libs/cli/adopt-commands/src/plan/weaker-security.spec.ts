import { loadConfig, STANDARD_AUTHORIZER } from '@milena/config';
import { reportText } from '../finding';
import { weakerSecurity } from './weaker-security';

const BROKER = {
  KAFKA_NODE_ID: '1',
  KAFKA_PROCESS_ROLES: 'broker',
  KAFKA_LOG_DIRS: '/a',
  KAFKA_LISTENERS: 'PEER://one:9092',
  KAFKA_INTER_BROKER_LISTENER_NAME: 'PEER',
  KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
  KAFKA_CONTROLLER_QUORUM_VOTERS: '2@two:9093',
  KAFKA_SASL_ENABLED_MECHANISMS: 'SCRAM-SHA-256',
  KAFKA_ALLOW_UNAUTHENTICATED_NETWORK_ACCESS: 'true',
};

it.each([
  ['PEER:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT', STANDARD_AUTHORIZER, /^BLOCKER.*do not use SASL/],
  ['PEER:SASL_PLAINTEXT,CONTROLLER:SSL', STANDARD_AUTHORIZER, /^$/],
  ['PEER:PLAINTEXT,CONTROLLER:PLAINTEXT', STANDARD_AUTHORIZER, /^NOTE.*ACLs do not apply/],
  ['PEER:PLAINTEXT,CONTROLLER:PLAINTEXT', undefined, /^BLOCKER.*no authorizer.class.name/],
  ['PEER:PLAINTEXT,CONTROLLER:PLAINTEXT', '', /^$/],
])('checks a cluster with ACLs, the listeners %s and the authorizer %s', (map, authorizer, expected) => {
  const environment = {
    ...BROKER,
    KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: map,
    ...(authorizer !== undefined && { KAFKA_AUTHORIZER_CLASS_NAME: authorizer }),
  };
  const loaded = loadConfig({ environment, hostname: 'one' });
  if (!loaded.ok) throw new Error(loaded.problems.join('\n'));
  expect(reportText([...weakerSecurity(loaded.config, { hasAcls: true })])).toMatch(expected);
});
