export { addAdopt } from './adopt-definitions';
