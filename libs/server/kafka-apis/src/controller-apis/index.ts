export { createControllerApiHandler } from '../create-controller-api-handler';
