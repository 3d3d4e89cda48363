export { compileSelector } from './compile-selector';
