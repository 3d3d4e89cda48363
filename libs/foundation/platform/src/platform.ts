import type { Clock } from './clock';
import type { Compressor } from './compressor';
import type { Logger } from './logger';
import type { Meter } from './meter';
import type { Random } from './random';
import type { StateStores } from './state-store';
import type { Timers } from './timers';
import type { Tracer } from './tracer';
import type { DiskPlatform } from './disk-writer';

/** All of a server's access to the outside world, apart from its RPC channels. The composition root injects it once. */
export interface Platform extends DiskPlatform {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  readonly stateStores: StateStores;
  readonly compressor: Compressor;
  readonly logger: Logger;
  readonly tracer: Tracer;
  readonly meter: Meter;
}
