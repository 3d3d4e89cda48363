import { ACL_WORDS, CLUSTER_RESOURCE, type Acl } from '@milena/metadata';
import type { Audit } from './audit';
import { decideAccess, writesSomeTopic, type AccessRules, type Caller } from './decide-access';

/** What can be done. */
export type Operation = Acl['operation'];

const OPERATIONS = {
  TOPIC: ['READ', 'WRITE', 'CREATE', 'DELETE', 'ALTER', 'DESCRIBE', 'DESCRIBE_CONFIGS', 'ALTER_CONFIGS'],
  GROUP: ['READ', 'DELETE', 'DESCRIBE', 'DESCRIBE_CONFIGS', 'ALTER_CONFIGS'],
  CLUSTER: ['CREATE', 'ALTER', 'DESCRIBE', 'CLUSTER_ACTION', 'DESCRIBE_CONFIGS', 'ALTER_CONFIGS', 'IDEMPOTENT_WRITE'],
} as const;

/** The kinds of resources that requests are about. */
export type Guarded = keyof typeof OPERATIONS | 'TRANSACTIONAL_ID';

/** Kafka's error for each of them. */
export type Denial = `${Guarded}_AUTHORIZATION_FAILED`;

/** What the caller of one request may do. The cluster needs no name. */
export class Access {
  /** Without `judged` there is no authorizer, and everything is allowed. */
  constructor(private readonly judged?: { rules: AccessRules; caller: Caller; api: string; audit: Audit }) {}

  get isChecked(): boolean {
    return this.judged !== undefined;
  }

  /** For what was asked for by name: undefined when it is allowed, else the error, which is audited. */
  denial(operation: Operation, resourceType: Guarded, resourceName = CLUSTER_RESOURCE): Denial | undefined {
    if (this.judged === undefined) return undefined;
    const { rules, caller, api, audit } = this.judged;
    const action = { operation, resourceType, resourceName };
    const { isAllowed, by } = decideAccess(rules, caller, action);
    if (isAllowed) return undefined;
    audit({ event: 'denied', ...caller, api, ...action, by });
    return `${resourceType}_AUTHORIZATION_FAILED`;
  }

  /** For lists, and for the first of two ways to be allowed: no is nobody's fault. */
  may(operation: Operation, resourceType: Guarded, resourceName = CLUSTER_RESOURCE): boolean {
    const { judged } = this;
    return (
      judged === undefined ||
      decideAccess(judged.rules, judged.caller, { operation, resourceType, resourceName }).isAllowed
    );
  }

  /** To create or delete a topic is allowed by the cluster's ACLs or by its own. */
  topicDenial(operation: 'CREATE' | 'DELETE', topic: string): Denial | undefined {
    return this.may(operation, 'CLUSTER') ? undefined : this.denial(operation, 'TOPIC', topic);
  }

  writesSomeTopic(): boolean {
    return this.judged === undefined || writesSomeTopic(this.judged.rules, this.judged.caller);
  }

  /** A bit for each operation that is allowed, none without DESCRIBE (KIP-430). */
  operationBits(resourceType: keyof typeof OPERATIONS, resourceName?: string): number {
    const allowed = OPERATIONS[resourceType].filter((operation) => this.may(operation, resourceType, resourceName));
    return allowed.includes('DESCRIBE')
      ? allowed.reduce((bits, operation) => bits | (1 << ACL_WORDS.operation[operation]), 0)
      : 0;
  }
}
