import { loadConfig, STANDARD_AUTHORIZER } from '@milena/config';
import type { Acl } from '@milena/metadata';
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

const clusterAction = (permissionType: Acl['permissionType'], host: string): Acl => ({
  resourceType: 'CLUSTER',
  resourceName: 'kafka-cluster',
  patternType: 'LITERAL',
  principal: 'User:ANONYMOUS',
  operation: 'CLUSTER_ACTION',
  permissionType,
  host,
});

function report(settings: Record<string, string>, acls: readonly Acl[]): string {
  const loaded = loadConfig({ environment: { ...BROKER, ...settings }, hostname: 'one' });
  if (!loaded.ok) throw new Error(loaded.problems.join('\n'));
  return reportText([...weakerSecurity(loaded.config, acls)]);
}

it.each([
  ['PEER:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT', STANDARD_AUTHORIZER, /^BLOCKER.*do not use SASL/],
  ['PEER:SASL_PLAINTEXT,CONTROLLER:SSL', STANDARD_AUTHORIZER, /^$/],
  ['PEER:PLAINTEXT,CONTROLLER:PLAINTEXT', STANDARD_AUTHORIZER, /^BLOCKER.*ACLs do not apply/],
  ['PEER:PLAINTEXT,CONTROLLER:PLAINTEXT', undefined, /^BLOCKER.*no authorizer.class.name/],
  ['PEER:PLAINTEXT,CONTROLLER:PLAINTEXT', '', /^$/],
])('checks a cluster with ACLs, the listeners %s and the authorizer %s', (map, authorizer, expected) => {
  const environment = {
    KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: map,
    ...(authorizer !== undefined && { KAFKA_AUTHORIZER_CLASS_NAME: authorizer }),
  };
  expect(report(environment, [clusterAction('ALLOW', '10.0.0.1')])).toMatch(expected);
});

it.each([
  [[clusterAction('ALLOW', '*')], '', /^$/],
  [[clusterAction('ALLOW', '10.0.0.1')], 'User:ANONYMOUS', /^$/],
  [[clusterAction('ALLOW', '*'), clusterAction('DENY', '10.1.0.0/16')], '', /^BLOCKER/],
])('accepts a PLAINTEXT listener only if Kafka let every host act as a broker (%#)', (acls, superUsers, expected) => {
  const environment = {
    KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'PEER:PLAINTEXT,CONTROLLER:PLAINTEXT',
    KAFKA_AUTHORIZER_CLASS_NAME: STANDARD_AUTHORIZER,
    KAFKA_SUPER_USERS: superUsers,
  };
  expect(report(environment, acls)).toMatch(expected);
});
