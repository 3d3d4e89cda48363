// The admin API's messages in the Protobuf JSON mapping, derived from the generated message types.
import type { MessageShape } from '@bufbuild/protobuf';
import type { AclService } from '@milena/proto/admin/acl';
import type { BackupService } from '@milena/proto/admin/backup';
import type { BalanceService } from '@milena/proto/admin/balance';
import type { BrokerService } from '@milena/proto/admin/broker';
import type { ClusterService } from '@milena/proto/admin/cluster';
import type { GroupService } from '@milena/proto/admin/group';
import type { MetadataService } from '@milena/proto/admin/metadata';
import type { MigrationService } from '@milena/proto/admin/migration';
import type { MirrorService } from '@milena/proto/admin/mirror';
import type { NodeService } from '@milena/proto/admin/node';
import type { QuorumService } from '@milena/proto/admin/quorum';
import type { QuotaService } from '@milena/proto/admin/quota';
import type { RecordService } from '@milena/proto/admin/record';
import type { SchemaService } from '@milena/proto/admin/schema';
import type { TopicService } from '@milena/proto/admin/topic';
import type { TransactionService } from '@milena/proto/admin/transaction';
import type { UserService } from '@milena/proto/admin/user';
import type { ZnodeService } from '@milena/proto/admin/znode';

interface Services {
  AclService: typeof AclService;
  BackupService: typeof BackupService;
  BalanceService: typeof BalanceService;
  BrokerService: typeof BrokerService;
  ClusterService: typeof ClusterService;
  GroupService: typeof GroupService;
  MetadataService: typeof MetadataService;
  MigrationService: typeof MigrationService;
  MirrorService: typeof MirrorService;
  NodeService: typeof NodeService;
  QuorumService: typeof QuorumService;
  QuotaService: typeof QuotaService;
  RecordService: typeof RecordService;
  SchemaService: typeof SchemaService;
  TopicService: typeof TopicService;
  TransactionService: typeof TransactionService;
  UserService: typeof UserService;
  ZnodeService: typeof ZnodeService;
}

type Oneof = { case: string | undefined };
type WrittenAsString = bigint | Uint8Array | { $typeName: `google.protobuf.${'Timestamp' | 'Duration' | 'FieldMask'}` };

/** Whether a field with its default value is written (`all`), left out (`sparse`), or either, as in a request. */
type Form = 'all' | 'sparse' | 'request';

type JsonValue<Value, F extends Form> = Value extends WrittenAsString
  ? string | (F extends 'request' ? (Value extends bigint ? number : never) : never)
  : Value extends number
    ? `${number}` extends `${Value}`
      ? number
      : string // the name of an enum value
    : Value extends readonly (infer Item)[]
      ? F extends 'request'
        ? readonly JsonValue<Item, F>[]
        : JsonValue<Item, F>[]
      : Value extends { $typeName: string }
        ? JsonMessage<Value, F>
        : Value extends object
          ? { [Key in keyof Value]: JsonValue<Value[Key], F> }
          : Value;

type Fields<Message, F extends Form> = {
  [Key in keyof Message as Key extends `$${string}` ? never : Message[Key] extends Oneof ? never : Key]: JsonValue<
    Message[Key],
    F
  >;
};
type OneofFields<Message, F extends Form> = {
  [Member in Extract<Message[keyof Message], { case: string; value: unknown }> as Member['case']]?: JsonValue<
    Member['value'],
    F
  >;
};
type Optional<Shape> = { [Key in keyof Shape]?: Shape[Key] | undefined };
type JsonMessage<Message, F extends Form> = F extends 'all'
  ? Fields<Message, F> & OneofFields<Message, F>
  : Optional<Fields<Message, F> & OneofFields<Message, F>>;

/** A message as `milena -o json` and `grpcurl -emit-defaults` print it: with the fields that have default values. */
export type Json<Message> = JsonValue<Message, 'all'>;

/** A message as grpcurl and `buf curl` print it: without fields that have default values. */
export type SparseJson<Message> = JsonValue<Message, 'sparse'>;

type Methods = {
  [Name in keyof Services]: {
    [Method in keyof Services[Name]['method'] & string]: {
      name: `${Name}/${Capitalize<Method>}`;
      method: Services[Name]['method'][Method];
    };
  }[keyof Services[Name]['method'] & string];
}[keyof Services];
type MethodByName = { [Each in Methods as Each['name']]: Each['method'] };

/** A method of the admin API, such as `TopicService/GetTopic`. */
export type AdminMethod = keyof MethodByName;
export type AdminRequest<Method extends AdminMethod> = JsonValue<
  MessageShape<MethodByName[Method]['input']>,
  'request'
>;
export type AdminResponse<Method extends AdminMethod> = SparseJson<MessageShape<MethodByName[Method]['output']>>;
/** A response with the fields that have default values, as the gateway's HTTP listener writes it. */
export type FullAdminResponse<Method extends AdminMethod> = Json<MessageShape<MethodByName[Method]['output']>>;

/** Calls a method of the admin API with JSON. Rejects with an `AdminError`. */
export type AdminCall = <Method extends AdminMethod>(
  method: Method,
  request: AdminRequest<Method>,
) => Promise<AdminResponse<Method>>;
