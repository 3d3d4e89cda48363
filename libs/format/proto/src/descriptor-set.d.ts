/**
 * The google.protobuf.FileDescriptorSet of all generated files and their imports, with comments, in base64.
 * tools/build/descriptor-set.mjs writes the module, which is not checked in.
 */
export declare const DESCRIPTOR_SET: string;
