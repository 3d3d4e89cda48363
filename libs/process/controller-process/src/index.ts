export { createControllerProcess, type ControllerProcess } from './controller-process';
