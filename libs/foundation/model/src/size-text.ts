const UNITS = ['B', 'kB', 'MB', 'GB', 'TB', 'PB'];

/** A number of bytes in decimal units, such as `1.5 GB`. */
export function sizeText(bytes: bigint): string {
  const power = Math.min(UNITS.length - 1, Math.floor((String(bytes).length - 1) / 3));
  return `${(Number(bytes) / 1000 ** power).toFixed(power === 0 ? 0 : 1)} ${UNITS[power]}`;
}
