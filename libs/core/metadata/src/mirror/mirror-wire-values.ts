import type { MessageInitShape, MessageShape } from '@bufbuild/protobuf';
import { MalformedInput } from '@milena/bytes';
import { NO_OFFSET, type Offset } from '@milena/model';
import type {
  MirrorCheckpointSchema,
  MirrorConnectionSchema,
  MirrorCutoverSchema,
  MirrorLinkSettingsSchema,
  MirrorPartitionRecord_TruncationSchema as TruncationSchema,
  MirrorPromotionSchema,
  MirrorStopSchema,
} from '@milena/proto/metadata/mirror_records';
import { longFromWire, offsetFromWire, wireNames } from '../codec/wire-values';
import { MIRROR_SASL_MECHANISMS, type MirrorConnection, type MirrorLinkSettings, type MirrorSasl } from './mirror-link';
import type { MirrorCheckpoint, MirrorCutover, MirrorPromotion, MirrorStop, MirrorTruncation } from './mirror-topic';

const stopReasonOnWire = wireNames('reason of a stop', {
  'source-truncated': 0,
  'invalid-batch': 1,
  'tombstones-expired': 2,
});

/** Converts a MirrorConnection to and from its protobuf message. `fromWire` throws MalformedInput if it is invalid. */
const mirrorConnectionOnWire = {
  toWire: ({ bootstrapServers, tls, sasl }: MirrorConnection): MessageInitShape<typeof MirrorConnectionSchema> => ({
    bootstrapServers: [...bootstrapServers],
    ...(tls && { tls }),
    ...(sasl && { sasl }),
  }),
  fromWire(message: MessageShape<typeof MirrorConnectionSchema> | undefined): MirrorConnection {
    const { bootstrapServers, tls, sasl } = required(message, 'connection');
    return {
      bootstrapServers: bootstrapServers.map(({ host, port }) => ({ host, port })),
      tls: tls && {
        caCertificatesPem: tls.caCertificatesPem,
        certificatePem: tls.certificatePem,
        privateKeyPem: tls.privateKeyPem,
        verifiesHostname: tls.verifiesHostname,
      },
      sasl: sasl && {
        mechanism: mirrorMechanismFromWire(sasl.mechanism),
        username: sasl.username,
        password: sasl.password,
      },
    };
  },
};

/** Converts MirrorLinkSettings to and from their protobuf message. `fromWire` throws MalformedInput if it is invalid. */
export const mirrorLinkSettingsOnWire = {
  toWire: (settings: MirrorLinkSettings): MessageInitShape<typeof MirrorLinkSettingsSchema> => ({
    ...settings,
    connection: mirrorConnectionOnWire.toWire(settings.connection),
    topics: { include: [...settings.topics.include], exclude: [...settings.topics.exclude] },
    groups: { include: [...settings.groups.include], exclude: [...settings.groups.exclude] },
    rateLimitBytesPerSecond: BigInt(settings.rateLimitBytesPerSecond),
    startTimestampMs: BigInt(settings.startTimestampMs),
  }),
  fromWire(message: MessageShape<typeof MirrorLinkSettingsSchema> | undefined): MirrorLinkSettings {
    const { connection, topics, groups, ...settings } = required(message, 'settings');
    return {
      connection: mirrorConnectionOnWire.fromWire(connection),
      topics: { include: topics?.include ?? [], exclude: topics?.exclude ?? [] },
      groups: { include: groups?.include ?? [], exclude: groups?.exclude ?? [] },
      mirrorsAcls: settings.mirrorsAcls,
      mirrorsQuotas: settings.mirrorsQuotas,
      mirrorsSchemas: settings.mirrorsSchemas,
      rateLimitBytesPerSecond: longFromWire(settings.rateLimitBytesPerSecond),
      startTimestampMs: longFromWire(settings.startTimestampMs),
      followsTruncation: settings.followsTruncation,
      compactsMirrors: settings.compactsMirrors,
      replicationFactor: settings.replicationFactor,
    };
  },
};

/** Converts a MirrorPromotion to and from its protobuf message. `fromWire` throws MalformedInput if it is invalid. */
export const mirrorPromotionOnWire = {
  toWire: (promotion: MirrorPromotion): MessageInitShape<typeof MirrorPromotionSchema> => ({
    ...promotion,
    requestedAtMs: BigInt(Math.floor(promotion.requestedAtMs)),
    idleMs: BigInt(Math.ceil(promotion.idleMs)),
  }),
  fromWire(message: MessageShape<typeof MirrorPromotionSchema> | undefined): MirrorPromotion {
    const { id, requestedAtMs, idleMs, traceparent, skipsTakenNames } = required(message, 'promotion');
    return {
      id,
      requestedAtMs: longFromWire(requestedAtMs),
      idleMs: longFromWire(idleMs),
      traceparent,
      skipsTakenNames,
    };
  },
};

/** Converts a MirrorStop to and from its protobuf message. `fromWire` throws MalformedInput if it is invalid. */
export const mirrorStopOnWire = {
  toWire: ({ reason, offset, endOffset, message }: MirrorStop): MessageInitShape<typeof MirrorStopSchema> => ({
    reason: stopReasonOnWire.toWire(reason),
    offset: BigInt(offset),
    endOffset: BigInt(endOffset),
    message,
  }),
  fromWire: ({ reason, offset, endOffset, message }: MessageShape<typeof MirrorStopSchema>): MirrorStop => ({
    reason: stopReasonOnWire.fromWire(reason),
    offset: offsetFromWire(offset),
    endOffset: offsetFromWire(endOffset),
    message,
  }),
};

/** Converts a MirrorCutover to and from its protobuf message. `fromWire` throws MalformedInput if it is invalid. */
export const mirrorCutoverOnWire = {
  toWire: (cutover: MirrorCutover): MessageInitShape<typeof MirrorCutoverSchema> => ({
    mirrorEndOffset: BigInt(cutover.mirrorEndOffset),
    sourceEndOffset: BigInt(cutover.sourceEndOffset),
    mirrorStableOffset: BigInt(cutover.mirrorStableOffset),
  }),
  fromWire: (message: MessageShape<typeof MirrorCutoverSchema>): MirrorCutover => ({
    mirrorEndOffset: offsetOrNone(message.mirrorEndOffset),
    sourceEndOffset: offsetOrNone(message.sourceEndOffset),
    mirrorStableOffset: offsetOrNone(message.mirrorStableOffset),
  }),
};

/** Converts a MirrorCheckpoint to and from its protobuf message. `fromWire` throws MalformedInput if it is invalid. */
export const mirrorCheckpointOnWire = {
  toWire: ({ atMs, offset, isAccepted }: MirrorCheckpoint): MessageInitShape<typeof MirrorCheckpointSchema> => ({
    atMs: BigInt(Math.floor(atMs)),
    offset: BigInt(offset),
    isAccepted,
  }),
  fromWire: ({ atMs, offset, isAccepted }: MessageShape<typeof MirrorCheckpointSchema>): MirrorCheckpoint => ({
    atMs: longFromWire(atMs),
    offset: offsetFromWire(offset),
    isAccepted,
  }),
};

/** Converts a MirrorTruncation to and from its protobuf message. `fromWire` throws MalformedInput if it is invalid. */
export const mirrorTruncationOnWire = {
  toWire: ({ leaderEpoch, offset }: MirrorTruncation): MessageInitShape<typeof TruncationSchema> => ({
    leaderEpoch,
    offset: BigInt(offset),
  }),
  fromWire: ({ leaderEpoch, offset }: MessageShape<typeof TruncationSchema>): MirrorTruncation => ({
    leaderEpoch,
    offset: offsetFromWire(offset),
  }),
};

function offsetOrNone(value: bigint): Offset {
  return value === -1n ? NO_OFFSET : offsetFromWire(value);
}

/** Validates the SASL mechanism of a link. Throws MalformedInput if it is unknown. */
export function mirrorMechanismFromWire(name: string): MirrorSasl['mechanism'] {
  const mechanism = MIRROR_SASL_MECHANISMS.find((each) => each === name);
  return required(mechanism, 'SASL mechanism');
}

function required<Value>(value: Value | undefined, what: string): Value {
  if (value === undefined) throw new MalformedInput(`missing or unknown ${what} of a mirror link`);
  return value;
}
