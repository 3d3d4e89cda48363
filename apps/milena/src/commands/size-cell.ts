import { sizeText } from '@milena/model';

/** A size in a table, or `-` if it is unknown. */
export function sizeCell(bytes: bigint | undefined): string {
  return bytes === undefined ? '-' : sizeText(bytes);
}
