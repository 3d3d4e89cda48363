/** The `metadata_offset` field of the response to a write; unset if the controller wrote nothing. */
export function metadataOffsetField(offset: number): { readonly metadataOffset?: bigint } {
  return offset < 0 ? {} : { metadataOffset: BigInt(offset) };
}
