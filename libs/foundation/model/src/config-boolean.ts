/** Reads a boolean config value as Kafka does: in any case, and trimmed. Returns undefined for any other value. */
export function configBoolean(text: string | null | undefined): boolean | undefined {
  const word = text?.trim().toLowerCase();
  return word === 'true' || word === 'false' ? word === 'true' : undefined;
}
