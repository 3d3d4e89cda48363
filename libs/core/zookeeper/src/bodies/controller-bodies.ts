import { MalformedInput } from '@milena/bytes';
import { NO_EPOCH } from '@milena/model';
import { jsonBody, natural, readJsonBody, required, text } from './json';

/** Encodes the data of /cluster/id. */
export function clusterIdBody(id: string): Buffer {
  return jsonBody({ version: '1', id });
}

/** Reads /cluster/id. Throws MalformedInput. */
export function readClusterIdBody(data: Buffer | undefined): string {
  return required(readJsonBody(data), 'id', text);
}

/**
 * Encodes /controller, version 2 (KIP-866): the active controller since `timestampMs`. `kraftEpoch` is set if KRaft
 * elected it.
 */
export function controllerBody(change: {
  readonly leaderId: number;
  readonly timestampMs: number;
  readonly kraftEpoch?: number;
}): Buffer {
  return jsonBody({
    version: 2,
    brokerid: change.leaderId,
    timestamp: String(change.timestampMs),
    kraftControllerEpoch: change.kraftEpoch ?? NO_EPOCH,
  });
}

/** Reads the id of the active controller from /controller. Throws MalformedInput. */
export function readControllerBody(data: Buffer | undefined): number {
  return required(readJsonBody(data), 'brokerid', natural);
}

/** Encodes the data of /controller_epoch: the epoch as decimal digits. */
export function controllerEpochBody(epoch: number): Buffer {
  return Buffer.from(String(epoch));
}

/** Reads /controller_epoch. Throws MalformedInput. */
export function readControllerEpochBody(data: Buffer | undefined): number {
  const digits = data?.toString('latin1') ?? '';
  if (!/^\d{1,10}$/.test(digits)) throw new MalformedInput('data is not a controller epoch');
  return natural(Number(digits), 'data');
}
