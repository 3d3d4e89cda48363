import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Note } from '../../case-context.ts';
import { Comparison } from '../comparison.ts';
import { RecordingRegistryClient } from './recording-registry-client.ts';

/** Karapace's responses by area and title, as case `differential/karapace` last saw them. */
export const RECORDING = join(import.meta.dirname, 'karapace-responses.json');

/**
 * Compares the registry at `milenaUrl` with the Karapace at `karapaceUrl`, or with the recording if that is undefined.
 * Both must be empty. Returns the complaints, and Karapace's responses in the form of the recording.
 */
export async function compareWithKarapace(karapaceUrl: string | undefined, milenaUrl: string, print: Note) {
  const responses: Record<string, Record<string, unknown>> = karapaceUrl === undefined
    ? JSON.parse(readFileSync(RECORDING, 'utf8'))
    : {};
  const comparison = new Comparison({
    directory: import.meta.dirname,
    reference: 'Karapace',
    open: (client: RecordingRegistryClient) => client,
  });
  const complaints = [];
  for (const area of comparison.areas) {
    const karapace = new RecordingRegistryClient(karapaceUrl);
    karapace.responses = new Map(Object.entries(responses[area] ?? {}));
    const milena = new RecordingRegistryClient(milenaUrl, { hasGuids: true });
    const compared = await comparison.compare([karapace, milena], { areas: [area], print });
    complaints.push(...compared.complaints);
    responses[area] = Object.fromEntries(karapace.responses);
  }
  return { complaints, responses };
}
