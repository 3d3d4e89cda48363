/** The warning of the CLI and the admin API for a change of a group that does not exist, which may be intended. */
export function unknownGroupWarning(groupId: string, change: 'offsets' | 'configs'): string {
  return `group '${groupId}' was not found, so these ${change} are for a new group; check the spelling of its id`;
}
