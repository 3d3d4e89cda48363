import type { RecordingRegistryClient } from '../recording-registry-client.ts';
import { protobuf } from '../schemas.ts';

const message = (fields: string) => `message M { ${fields} }`;
const plain = message('int32 a = 1;');
const PAIRS: Record<string, [old: string, next: string]> = {
  'add a field': [plain, message('int32 a = 1; string b = 2;')],
  'rename a field': [plain, message('int32 b = 1;')],
  'int32 to int64': [plain, message('int64 a = 1;')],
  'int32 to sint32': [plain, message('sint32 a = 1;')],
  'int32 to string': [plain, message('string a = 1;')],
  'string to bytes': [message('string a = 1;'), message('bytes a = 1;')],
  'make repeated': [plain, message('repeated int32 a = 1;')],
  'add a message': [plain, `${plain} message N {}`],
  'add a package': [plain, `package p; ${plain}`],
  'add an enum value': [`${plain} enum E { A = 0; }`, `${plain} enum E { A = 0; B = 1; }`],
  'change a message type': [
    message('message A {} message B {} A a = 1;'),
    message('message A {} message B {} B a = 1;'),
  ],
  'add a field to a oneof': [message('oneof o { int32 a = 1; }'), message('oneof o { int32 a = 1; int32 b = 2; }')],
  'move a field into a oneof': [plain, message('oneof o { int32 a = 1; }')],
  'move two fields into a oneof': [
    message('int32 a = 1; int32 b = 2;'),
    message('oneof o { int32 a = 1; int32 b = 2; }'),
  ],
};

export async function sendRequests(registry: RecordingRegistryClient) {
  for (const [title, [old, next]] of Object.entries(PAIRS))
    await registry.checkPair(title, protobuf(old), protobuf(next));
}
