/** The message of a caught value. */
export const messageOf = (error: unknown) => (error instanceof Error ? error.message : String(error));
