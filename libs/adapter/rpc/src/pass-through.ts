/**
 * The grpc-js serializer for messages that are already encoded. Returns a Buffer on the same memory, without copying.
 */
export function serializeBytes(message: Uint8Array): Buffer {
  return Buffer.isBuffer(message) ? message : Buffer.from(message.buffer, message.byteOffset, message.byteLength);
}

/** The grpc-js deserializer that leaves messages encoded. */
export function deserializeBytes(message: Buffer): Uint8Array {
  return message;
}

/** Throws `error` outside of any enclosing catch block, so that an invariant violation terminates the process. */
export function rethrowOutside(error: unknown): void {
  queueMicrotask(() => {
    throw error;
  });
}
