export { openObjectStore, type ObjectStoreOptions } from './open-object-store';
