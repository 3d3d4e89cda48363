// Integers as Kafka's protocol encodes them. A value that is out of range wraps around.
export const int16 = (value: number) => Buffer.of(value >> 8, value);
export const int32 = (value: number) => Buffer.of(value >> 24, value >> 16, value >> 8, value);
