import type { CrashMode, SeededRandom } from '@milena/platform/testing';
import { diskFaultDraws } from './disk-fault-draws';
import type { FaultAction } from './fault-action';
import type { FaultMix } from './fault-mix';
import type { Machine } from '../machine';
import { NetworkFaultDraws } from './network-fault-draws';
import { pickOne } from './pick-one';

/** Options of `FaultDraws`. */
export interface FaultDrawsOptions {
  readonly random: SeededRandom;
  readonly mix: FaultMix;
  readonly machines: readonly Machine[];
  /** Machines whose disks may be corrupted. */
  readonly fragile: readonly Machine[];
  readonly hosts: readonly string[];
  /** Returns the host of a node that considers itself leader. */
  leader(): string | undefined;
  /** Whether the run permits this crash mode on this machine. */
  bears(machine: Machine, mode: CrashMode): boolean;
}

const CLOCK_JUMP_MS_MAX = 600_000;

/** Generates the random faults of a mix, one at a time. */
export class FaultDraws {
  readonly #random: SeededRandom;
  readonly #kinds: readonly (() => readonly FaultAction[])[];
  /** The remaining faults of a group that was generated together. */
  #more: readonly FaultAction[] = [];

  constructor(private readonly options: FaultDrawsOptions) {
    const { random, mix } = options;
    this.#random = random;
    const network = new NetworkFaultDraws(options);
    this.#kinds = [
      ...(mix.crashModes.length > 0 ? [() => this.#crashOne()] : []),
      ...(mix.partitions ? network.partitions : []),
      ...(mix.partitions && mix.crashModes.length > 0 ? [() => this.#vanish()] : []),
      ...(mix.resets ? [() => network.reset()] : []),
      ...(mix.crashAll ? [() => this.#crashAll()] : []),
      ...(mix.pauses ? [() => this.#pause()] : []),
      ...(mix.clockJumps ? [() => this.#jumpClock()] : []),
      ...diskFaultDraws(options),
    ];
  }

  /** Time until the next fault. */
  pauseMs(): number {
    return this.#more.length > 0 ? 0 : -Math.log(1 - this.#random.fraction()) * this.options.mix.meanPauseMs;
  }

  /** Returns a fault of any class in the mix; undefined if the attempt produced none. */
  next(): FaultAction | undefined {
    const drawn = this.#more.length > 0 || this.#kinds.length === 0 ? this.#more : pickOne(this.#random, this.#kinds)();
    this.#more = drawn.slice(1);
    return drawn[0];
  }

  /** Returns a crash in one of `modes`, or an early start if the machine is down; undefined if no mode is permitted. */
  crash(machine: Machine, modes: readonly CrashMode[]): FaultAction | undefined {
    const borne = modes.filter((mode) => this.options.bears(machine, mode));
    if (borne.length === 0) return undefined;
    const mode = pickOne(this.#random, borne);
    // Some machines restart at once, others stay down through an election or two.
    const downMs = this.#random.chance(0.3) ? 1 : this.#random.below(4000);
    const { host } = machine;
    return machine.isRunning ? { do: 'crash', host, mode, downMs } : { do: 'start', host, afterMs: downMs };
  }

  #crashOne(): readonly FaultAction[] {
    const crash = this.crash(this.#machine(), this.options.mix.crashModes);
    return crash === undefined ? [] : [crash];
  }

  /** Crashes all machines. Sometimes only a bare majority restarts soon. */
  #crashAll(): readonly FaultAction[] {
    const { machines, mix } = this.options;
    if (this.#random.chance(0.7)) return [];
    const crashes = machines.flatMap((machine) => this.crash(machine, mix.crashModes) ?? []);
    if (crashes.length === 0 || this.#random.chance(0.5)) return crashes;
    const first = this.#random.below(crashes.length);
    const absent = Math.ceil(crashes.length / 2) - 1;
    return crashes.map((crash, index) => {
      const isAbsent = (index - first + crashes.length) % crashes.length < absent;
      return isAbsent && crash.do === 'crash' ? { ...crash, downMs: 8000 } : crash;
    });
  }

  /** Crashes and isolates a machine, so that its peers keep half-open connections until it restarts. */
  #vanish(): readonly FaultAction[] {
    const crash = this.crash(this.#machine(), this.options.mix.crashModes);
    if (crash?.do !== 'crash') return [];
    return [{ do: 'isolate', host: crash.host, forMs: crash.downMs }, crash];
  }

  #pause(): readonly FaultAction[] {
    // Some pauses are brief, some exceed every quorum timeout, and a few last as long as the run.
    const longestMs = this.#random.chance(0.3) ? 100 : this.#random.chance(0.1) ? 20_000 : 8000;
    return [{ do: 'pause', host: this.#machine().host, forMs: this.#random.below(longestMs) }];
  }

  #jumpClock(): readonly FaultAction[] {
    const byMs = this.#random.below(2 * CLOCK_JUMP_MS_MAX) - CLOCK_JUMP_MS_MAX;
    return [{ do: 'jump clock', host: this.#machine().host, byMs }];
  }

  #machine(): Machine {
    return pickOne(this.#random, this.options.machines);
  }
}
