import { decodeText } from '@milena/model/text';

/** The files travel in every request, which may have 128 KiB. */
const FILES_BYTES_MAX = 100 * 1024;

/** Reads the schema files that the user chose, with the main one first. Rejects with a message for the user. */
export async function readSchemaFiles(files: readonly File[]): Promise<{ path: string; text: string }[]> {
  if (files.reduce((sum, { size }) => sum + size, 0) > FILES_BYTES_MAX)
    throw new Error('The files exceed 100 KiB. Register the schema, or use milena consume or produce.');
  const all = await Promise.all(
    files.map(async (file) => ({
      path: file.name,
      text: decodeText(new Uint8Array(await file.arrayBuffer()), file.name),
    })),
  );
  // The schema is most likely the file that no other one mentions.
  const isImported = ({ path }: { path: string }): boolean =>
    all.some(
      (other) => other.path !== path && other.text.toLowerCase().includes(path.toLowerCase().replace(/\.avsc$/, '"')),
    );
  return all.toSorted((left, right) => Number(isImported(left)) - Number(isImported(right)));
}
