import { moveMarker } from './move-marker';
import type { PartitionLogOptions } from '../base/log-options';

/** The marker `<kind>-<number>` (see the README), which may be absent. */
export class NumberMarker<Value extends number> {
  #value: Value | undefined;
  /** The name of the file, if there is one. */
  #name: string | undefined;

  /** `names` are the files in the partition directory. */
  constructor(
    private readonly options: Pick<PartitionLogOptions, 'disk' | 'dir'>,
    private readonly kind: 'tiered' | 'mirrored',
    names: readonly string[],
  ) {
    // A directory that was copied over another may have several markers. The lowest log start offset deletes nothing.
    const [lowest, ...others] = names
      .filter((name) => name.startsWith(`${kind}-`))
      .map((name) => ({ name, at: Number(/^\w+-(\d{1,16})$/.exec(name)?.[1]) }))
      .filter(({ at }) => Number.isSafeInteger(at))
      .sort((left, right) => left.at - right.at);
    for (const { name } of others) options.disk.removeFile(`${options.dir}/${name}`);
    this.#name = lowest?.name;
    this.#value = lowest?.at as Value | undefined;
  }

  protected get value(): Value | undefined {
    return this.#value;
  }

  /**
   * Stores the number, or removes the marker. For a log without a directory, call it again once there is one. Throws
   * DiskError.
   */
  set(value: Value | undefined): void {
    const { disk, dir } = this.options;
    const hasFile = value !== undefined && (this.#name !== undefined || disk.exists(dir));
    const name = hasFile ? `${this.kind}-${value}` : undefined;
    const from = this.#name === undefined ? undefined : `${dir}/${this.#name}`;
    if (name === undefined) {
      if (from !== undefined) disk.removeFile(from);
    } else if (this.#name !== name) moveMarker(disk, { from, to: `${dir}/${name}` });
    this.#name = name;
    this.#value = value;
  }
}
