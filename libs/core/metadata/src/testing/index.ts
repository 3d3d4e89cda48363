export { imageDigest } from './image-digest';
export { isSameImage } from './is-same-image';
