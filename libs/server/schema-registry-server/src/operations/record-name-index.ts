import { addToSet } from '@milena/model';
import { sleep } from '@milena/platform';
import { recordNamePrefix, type SchemaState, type StoredSchema, type SubjectVersion } from '@milena/schemas';
import type { RegistryPlatform } from './registry-call';

/** Time on the event loop after which the search for record names yields. */
const SLICE_MS = 10;

type Index = ReadonlyMap<string, ReadonlySet<StoredSchema>>;

/** Finds the schemas whose subject is named after their record. It does nothing until a broker needs it. */
export class RecordNameIndex {
  /** The `recordNamePrefix` of each version, which reads the schema's text. */
  readonly #prefixes = new WeakMap<SubjectVersion, string | undefined>();
  readonly #built = new WeakMap<SchemaState, { readonly endOffset: number; readonly index: Promise<Index> }>();

  constructor(private readonly platform: Pick<RegistryPlatform, 'clock' | 'timers'>) {}

  /** Resolves to the schemas by `recordNamePrefix`, with at least the versions that the state has now. */
  of({ state, endOffset }: { readonly state: SchemaState; readonly endOffset: number }): Promise<Index> {
    const built = this.#built.get(state);
    if (built?.endOffset === endOffset) return built.index;
    const index = this.#build([...state.subjects.values()].flat());
    this.#built.set(state, { endOffset, index });
    return index;
  }

  async #build(versions: readonly SubjectVersion[]): Promise<Index> {
    const { clock, timers } = this.platform;
    const index = new Map<string, Set<StoredSchema>>();
    let sliceEndMs = clock.monotonicMs() + SLICE_MS;
    for (const version of versions) {
      if (clock.monotonicMs() > sliceEndMs) {
        await sleep(timers, 0);
        sliceEndMs = clock.monotonicMs() + SLICE_MS;
      }
      if (!this.#prefixes.has(version)) this.#prefixes.set(version, recordNamePrefix(version.subject, version.schema));
      const prefix = this.#prefixes.get(version);
      if (prefix !== undefined) addToSet(index, prefix, [version.schema]);
    }
    return index;
  }
}
