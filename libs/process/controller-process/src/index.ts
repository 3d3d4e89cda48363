export { createControllerProcess } from './controller-process';
